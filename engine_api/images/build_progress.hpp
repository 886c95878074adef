// Finds in the progress of a build whether it failed and which image it made. Pure.
#pragma once

#include <string>
#include <string_view>

namespace dockherd::engine_api {

/// Reads the lines that POST /build answers; they may come in any pieces. A line that is too long
/// is passed on unread.
class BuildProgress {
 public:
  /// Both return what is to go on to the client now. The lines "Successfully built" and
  /// "Successfully tagged" are held back while nothing else follows: clients look for them at the
  /// very end.
  std::string feed(std::string_view bytes);
  /// After the last byte.
  std::string finish();
  const std::string& last_lines() const { return held_; }

  /// The build has told of an error.
  bool failed() const { return failed_; }
  /// The id of the image that was created, or its beginning; empty when the build named none.
  const std::string& image_id() const { return image_id_; }

 private:
  /// Returns whether it is one of the last lines.
  bool take(std::string_view line);
  void take_stream(std::string_view text);

  std::string pending_, held_;
  bool too_long_ = false;  ///< The current line.
  bool failed_ = false;
  std::string image_id_;
};

/// Makes "shop:latest" of "shop": without a tag the daemon would save all tags of the repository.
std::string with_tag(std::string name);

/// "host:5000/shop:1" to "host:5000/shop" and "1".
struct TaggedName {
  std::string repository;
  std::string tag;
};
TaggedName split_tag(std::string_view name);

}  // namespace dockherd::engine_api
