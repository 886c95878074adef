// Edits other programs' JSON as text: a few members change, all else stays as it was written, order
// included. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dockherd {

/// An object as the texts of its members. Borrows the text that it was made of, and owns the values
/// that are set. Keys are compared as written, so they must be plain, without escapes.
class ObjectText {
 public:
  /// The object `{}`.
  ObjectText() = default;
  /// Looks at the outermost level only; nothing when `text` is no object there.
  static std::optional<ObjectText> sliced(std::string_view text);
  /// The same for text that is parsed first, so that only valid JSON gets through.
  static std::optional<ObjectText> parsed(std::string_view text);

  /// The value's text; empty when there is none. If a key is there twice, the last one counts.
  std::string_view find(std::string_view key) const;
  std::vector<std::string_view> keys() const;

  /// Replaces the key's value by the JSON text `value`, or adds the member at the end.
  void set(std::string_view key, std::string value);
  /// Puts the member before `other`, or at the end when there is no `other`. Replaces any old
  /// member.
  void set_before(std::string_view other, std::string_view key, std::string value);

  void erase(std::string_view key);

  std::string text() const;

 private:
  struct Member {
    std::string key;  ///< Without quotes.
    std::string_view borrowed;
    std::optional<std::string> own;

    std::string_view value() const { return own ? std::string_view(*own) : borrowed; }
  };

  std::vector<Member>::iterator last_of(std::string_view key);

  std::vector<Member> members_;
};

/// Whether `text` can be part of a document: valid JSON within limits::json_depth, with no string
/// longer than limits::json_bytes.
bool is_embeddable_json(std::string_view text);

/// The value of a JSON string; nothing for any other type.
std::optional<std::string> string_of(std::string_view value);

/// The value of a whole number; nothing for any other type, or beyond 64 bits.
std::optional<std::int64_t> integer_of(std::string_view value);

/// The elements of a list, each valid JSON; none for `null`. Nothing when the text is something
/// else.
std::optional<std::vector<std::string_view>> elements_of(std::string_view value);

/// The same, and none when the text is something else.
inline std::vector<std::string_view> elements_in(std::string_view value) {
  return elements_of(value).value_or(std::vector<std::string_view>());
}

/// The text of the member at the end of these keys; empty when there is none.
std::string_view slice_at(std::string_view object, std::initializer_list<std::string_view> keys);

/// "[a,b]" of texts that are JSON already.
std::string array_text(const std::vector<std::string>& elements);

/// ["a","b"] of plain strings.
std::string strings_text(const std::vector<std::string>& strings);

/// Limited to the range of the type: absurd sizes from a daemon must not overflow.
std::int64_t saturated_sum(std::int64_t left, std::int64_t right);

/// The sum of two amounts, where -1 means "not computed" and is left out.
std::int64_t sum_of_known(std::int64_t left, std::int64_t right);

}  // namespace dockherd
