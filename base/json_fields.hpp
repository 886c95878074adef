// Reads the fields of requests, notices and configuration files. nlohmann's own getters convert
// silently (4.7 reads as int 4, -1 as 4294967295); here that is an error that names the field.
// Pure.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_reader.hpp"

namespace dockherd {

/// What to do with unknown members: in JSON that a person wrote they are mistakes, in JSON from a
/// newer version of a program they are new features.
enum class UnknownKeys { refused, ignored };

/// Reads the typed fields of one object, and keeps the first error, whose `field` names the place.
/// A field that is null or wrong reads as an absent one. So a decoder reads on, and ends with
/// result(). Borrows the object.
class JsonReader {
 public:
  /// `where` prefixes field names ("docker.").
  explicit JsonReader(const json& object, std::string where = "",
                      UnknownKeys unknown = UnknownKeys::refused);
  /// Reads what parse_json() has returned, and keeps that. Its error is the first one.
  explicit JsonReader(Result<json> parsed);
  JsonReader(const JsonReader&) = delete;
  JsonReader& operator=(const JsonReader&) = delete;

  /// Any type; null pointer when absent.
  const json* any(std::string_view key) const;
  bool has(std::string_view key) const { return any(key) != nullptr; }
  const json& whole() const { return *object_; }

  std::optional<std::string> string(std::string_view key) const;
  std::optional<bool> boolean(std::string_view key) const;
  std::optional<std::int64_t> integer(
      std::string_view key, std::int64_t low = std::numeric_limits<std::int64_t>::min(),
      std::int64_t high = std::numeric_limits<std::int64_t>::max()) const;
  std::vector<std::string> strings(std::string_view key, std::size_t max_items) const;
  /// Bytes, as a number or as bytes_of() reads them.
  std::optional<std::int64_t> size(std::string_view key, std::string_view expected) const;
  /// A string that has to be there, and not be empty.
  std::string required(std::string_view key, std::string_view expected) const;

  /// The read() functions leave `into` as it is when the field is absent.
  void read(std::string_view key, std::string& into) const;
  void read(std::string_view key, bool& into) const { into = boolean(key).value_or(into); }
  /// For numbers and durations.
  template <typename Number>
  void read(std::string_view key, Number& into, std::int64_t low,
            std::int64_t high = std::numeric_limits<std::int64_t>::max()) const {
    if (const auto number = integer(key, low, high)) into = static_cast<Number>(*number);
  }
  template <typename Number>
  void read(std::string_view key, std::optional<Number>& into, std::int64_t low,
            std::int64_t high = std::numeric_limits<std::int64_t>::max()) const {
    if (const auto number = integer(key, low, high)) into = static_cast<Number>(*number);
  }

  /// A reader of the object `key`, empty when that is absent. Its errors are this reader's, which
  /// must outlive it.
  JsonReader object(std::string_view key) const { return {*this, any(key), key}; }
  /// The same for an element of a list, which errors call `place`.
  JsonReader element(const json& value, std::string_view place) const {
    return {*this, &value, place};
  }
  /// Empty when absent.
  const json& list(std::string_view key, std::size_t max_items = limits::json_bytes) const;

  /// Fails on the first key that is not among `known`, naming it and the nearest known one.
  void only(std::span<const std::string_view> known) const;
  void only(std::initializer_list<std::string_view> known) const {
    only(std::span<const std::string_view>(known.begin(), known.size()));
  }
  /// Unless it holds: "FIELD must be EXPECTED, got ...".
  void expect(bool holds, std::string_view key, std::string_view expected) const;
  /// The same for a field that may be absent.
  void check(bool holds, std::string_view key, std::string_view expected) const {
    expect(holds || !has(key), key, expected);
  }
  /// Unless it holds: "FIELD is missing, expected EXPECTED".
  void require(bool holds, std::string_view key, std::string_view expected) const;
  /// "FIELD WHY".
  void refuse(std::string_view key, std::string_view why) const;
  void fail(Error error) const;

  bool ok() const { return !*error_; }
  const Error& error() const { return **error_; }
  /// The first error, or else `value`.
  template <typename Value>
  Result<Value> result(Value value) const {
    return ok() ? Result<Value>(std::move(value)) : Result<Value>(error());
  }

 private:
  JsonReader(const JsonReader& outer, const json* value, std::string_view key);
  void take_object(const json& value);
  void wrong_type(std::string_view key, std::string_view expected) const;

  json parsed_;
  const json* object_ = &parsed_;
  std::string where_;
  UnknownKeys unknown_ = UnknownKeys::refused;
  mutable std::optional<Error> own_error_;
  std::optional<Error>* error_ = &own_error_;
};

}  // namespace dockherd
