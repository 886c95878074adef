// The part of VolumeService that answers the actions about backups.
#include <algorithm>

#include "agent/api/volume_service.hpp"
#include "agent/claims/user_rules.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "agent/controllers/workloads/fields.hpp"
#include "base/own_volumes.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "trust/foreign_objects.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* no_repository =
    "there is no repository at the secret's RESTIC_REPOSITORY: the first backup creates it";

}  // namespace

Result<std::string> VolumeService::secret_for(const json& fields, const std::string& volume) const {
  Fields given(fields);
  std::string named = given.text("secret");
  if (!given.verdict()) return given.verdict().error();
  if (named.empty()) {
    const GroupVersion group = book_.with_volume(volume);
    return group == nullptr ? placement::backup_secret : group->wanted.secret;
  }
  if (!placement::read_volume_policy({{placement::backup_secret_label, named}}))
    return bad_field("secret", "secret must be a name that begins with dockherd-backup");
  return named;
}

asio::awaitable<Result<json>> VolumeService::back_up(json fields, trust::Principal caller) {
  const std::string name = find_text(fields, "name"), volume = volume_called(name, caller);
  const json row = co_await row_of_volume(volume, caller);
  if (row.is_null()) co_return no_such_volume(name);
  const std::string host = find_text(row, "host");
  if (host.empty() || host.find(',') != host.npos)
    co_return Error(errc::declined, "the volume " + name + " is not on one host, but on " +
                                        (host.empty() ? "a file server" : host));
  const auto secret = secret_for(fields, volume);
  if (!secret) co_return secret.error();
  const json question{
      {"volume", volume}, {"secret", *secret}, {"user", caller.is_admin() ? "" : caller.name}};
  co_return co_await ask_about_volume(herd_, host, "back-up", question, longest_volume_step);
}

asio::awaitable<Result<Snapshots>> VolumeService::snapshots(std::string volume, std::string secret,
                                                            trust::Principal caller) {
  Restic restic = restic_;
  if (auto opened = co_await restic.open(secret, ""); !opened) co_return opened.error();
  auto all = co_await restic.snapshots();
  if (!all || !all->has_value()) co_return all;
  std::erase_if(**all, [&](const Snapshot& each) {
    return (!volume.empty() && !std::ranges::contains(each.volumes, volume)) ||
           (caller.role == trust::Role::operator_ && each.owner != caller.name);
  });
  co_return all;
}

asio::awaitable<Result<json>> VolumeService::list_snapshots(json fields, trust::Principal caller) {
  const std::string volume = volume_called(find_text(fields, "name"), caller);
  const auto secret = secret_for(fields, volume);
  if (!secret) co_return secret.error();
  const auto all = co_await snapshots(volume, *secret, caller);
  if (!all) co_return all.error();
  json answer{{"snapshots", json::array()}, {"notes", json::array()}};
  if (all->has_value()) answer["snapshots"] = **all;
  if (!all->has_value()) answer["notes"].push_back(no_repository);
  if (all->has_value() && (*all)->empty() && !volume.empty())
    answer["notes"].push_back("the repository has no snapshot of " +
                              shortened(find_text(fields, "name"), 120));
  co_return answer;
}

/// Checks that the caller may write the volumes, and sets their owner. Returns the host that has
/// them; empty when none has.
asio::awaitable<Result<std::string>> VolumeService::place_restore(RestoreOrder& order,
                                                                  trust::Principal caller) {
  order.owner = order.snapshot.owner;
  if (!caller.is_admin()) order.user = caller.name;
  std::string host;
  for (const auto& [name, target] : order.names) {
    const trust::Principal admin;
    const json row = co_await row_of_volume(target, admin);
    if (!is_plain_name(target) || (row.is_null() && is_own_volume(target)))
      co_return bad_field("as",
                          "as must be a volume's name, got " + quote_json(shortened(target, 120)));
    if (row.is_null() && !caller.is_admin()) {
      if (auto may = trust::may_take_name(users_of(herd_), caller.name, target); !may)
        co_return may.error();
    }
    // An anonymous volume has no owner's label, so its containers' owner counts.
    const GroupVersion group = book_.with_volume(target);
    if (!caller.is_admin() && group != nullptr && !is_own_volume(target) &&
        group->owner != caller.name)
      co_return trust::forbidden("the volume " + target + " is not yours");
    if (!caller.is_admin() && group == nullptr && is_anonymous_volume(target) && target != name)
      co_return trust::forbidden("the volume " + target + " is not yours");
    if (row.is_null()) continue;
    order.owners[target] = is_own_volume(target) ? "" : find_text(row, "owner");
    if (const std::string& owner = order.owners[target];
        caller.is_admin() && owner != order.owner && trust::is_operators(users_of(herd_), owner))
      co_return trust::forbidden(
          fmt::format("the volume {} belongs to the operator {}, and the snapshot does not. Remove "
                      "that volume, or choose another name with --as",
                      target, owner));
    const bool is_anonymous = is_anonymous_volume(target);
    if (!caller.is_admin() && row["owner"] != caller.name &&
        !(is_anonymous && order.owners[target].empty()))
      co_return trust::forbidden("the volume " + target + " is not yours");
    if (is_anonymous) continue;
    host = find_text(row, "host");
  }
  co_return host;
}

asio::awaitable<Result<json>> VolumeService::restore(json fields, trust::Principal caller) {
  Fields given(fields);
  const std::string volume = volume_called(given.text("name"), caller),
                    other = volume_called(given.text("as"), caller),
                    wanted = given.text("snapshot");
  std::string host = given.text("to");
  const bool is_dry_run = given.flag("dry_run");
  given.expect(!volume.empty(), "name", "the name of a volume");
  if (!given.verdict()) co_return given.verdict().error();
  const auto secret = secret_for(fields, volume);
  if (!secret) co_return secret.error();
  const auto all = co_await snapshots(volume, *secret, caller);
  if (!all) co_return all.error();
  if (!all->has_value()) co_return Error(errc::not_found, no_repository);
  const auto snapshot = snapshot_called(**all, wanted, volume);
  if (!snapshot) co_return snapshot.error();
  RestoreOrder order{*secret, *snapshot, {}, ""};
  for (const std::string& each : snapshot->volumes) {
    if (other.empty() || each == volume) order.names[each] = other.empty() ? each : other;
  }
  const auto home = co_await place_restore(order, caller);
  if (!home) co_return home.error();
  const bool is_home_there = working_host(daemons_, *home).has_value();
  if (host.empty()) host = is_home_there ? *home : herd_.settings.hostname;
  if (!working_host(daemons_, host))
    co_return bad_field("to",
                        "to must be a host that is up, got " + quote_json(shortened(host, 80)));
  if (host != *home && (is_home_there || home->find(',') != home->npos)) {
    const json row = co_await row_of_volume(order.names.at(volume), caller);
    if (row["in_use"] == true || row["size"] != 0)
      co_return Error(errc::declined, "the volume " + order.names.at(volume) + " is on " + *home +
                                          ": restore it there, or under another name with --as");
  }
  json answer{{"snapshot", *snapshot}, {"volumes", order.names}, {"to", host}, {"from", *home}};
  const GroupVersion group = book_.with_volume(order.names.at(volume));
  const bool has_standby_copy =
      group != nullptr && std::ranges::any_of(group->standbys, [this](const StandbyHost& standby) {
        return standby.is_whole && !store_.is_forgotten(standby.host);
      });
  answer["notes"] = restore_notes(order.names.at(volume), *home, is_home_there, has_standby_copy);
  if (is_dry_run) co_return answer;
  const auto begun = co_await ask_about_volume(herd_, host, "restore", order, longest_volume_step);
  if (!begun) co_return begun;
  answer.update(*begun);
  co_return answer;
}

}  // namespace dockherd::agent
