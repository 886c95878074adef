// The nftables tables of dockherd-net. Firewalls flush the whole ruleset when they start, so the
// tables are put back when somebody else has changed them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/error.hpp"

namespace dockherd::net {

class NftTables {
 public:
  /// Takes over the tables that an earlier run of this program has left.
  void adopt();

  /// Runs a script of nft that changes this table, as "inet dockherd", and no other.
  Result<void> change(const std::string& table, const std::string& script);
  /// Gives the table these chains and sets in place of its own; none removes it.
  Result<void> replace(const std::string& table, const std::string& contents);

  /// Puts back the tables that are not as they were left. Returns whether anybody has changed the
  /// ruleset since the last call. iptables keeps its rules in there, too.
  bool heal();

 private:
  /// `script` creates the table. It is kept if a flush has removed the table before it is listed.
  void remember(const std::string& table, const std::string& script);

  std::map<std::string, std::string> tables_;  // As nft lists them.
  std::optional<std::uint32_t> checked_;       // The ruleset's generation at the last heal().
};

}  // namespace dockherd::net
