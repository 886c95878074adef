// Shows the progress of work on several hosts, as text for standard error. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>

namespace dockherd::cli {

/// A bar for each host on a terminal; elsewhere a line for each host that has finished.
/// The caller must print at once what it returns.
class Progress {
 public:
  /// `done_word`: "created". `asked`: how many by host. `width`: of the terminal; 0: there is none.
  Progress(std::string done_word, std::map<std::string, std::size_t> asked, std::size_t width);

  std::string begin() { return draw(); }
  /// One more is done on that host.
  std::string advance(const std::string& host);
  /// Removes the bars.
  std::string end();
  /// The same, with the final number for each host, because events may be late. Without a terminal
  /// it returns the lines that are still missing.
  std::string end_with(const std::map<std::string, std::size_t>& done);

  /// "34 of 100 created".
  std::string total_text() const;

 private:
  struct Share {
    std::size_t done = 0;
    std::size_t asked = 0;
    bool told = false;  ///< Its line has been printed.
  };

  std::string count_text(const Share& share) const;
  std::string line_of(const std::string& host, Share& share) const;
  std::string draw();
  Share total() const;

  std::string done_word_;
  std::map<std::string, Share> hosts_;
  std::size_t width_;
  std::size_t lines_ = 0;  ///< Lines on the screen, which the next drawing replaces.
};

}  // namespace dockherd::cli
