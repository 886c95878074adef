// The base class of all commands that ask the herd.
#pragma once

#include "cli/herd/herd_client.hpp"
#include "cli/herd/herd_target.hpp"
#include "cli/output/command.hpp"

namespace dockherd::cli {

/// Declares the options that choose the herd, and makes the client for it.
class HerdCommand : public Command {
 public:
  void declare(CLI::App& app) final;
  int run() final;

 protected:
  /// The command's own options.
  virtual void declare_own(CLI::App& app) = 0;
  /// As run().
  virtual int ask(HerdClient& herd) = 0;

  HerdFlags& herd_flags() { return herd_flags_; }

 private:
  HerdFlags herd_flags_;
};

/// Prints "without host3: lost 12 s ago: …" on standard error for each host in an answer's
/// `missing`. Returns whether there are any.
bool remark_missing(const json& answer);
/// Prints on standard error which jobs or clusters a list leaves out, as they cannot be read.
void remark_unreadable(const json& answer);

}  // namespace dockherd::cli
