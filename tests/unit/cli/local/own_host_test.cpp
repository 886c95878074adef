// What doctor says of the machine that it runs on: made of files and datagrams here.
#include <gmock/gmock.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "bus/beacon_codec.hpp"
#include "bus/bus_keys.hpp"
#include "cli/local/own_files.hpp"
#include "cli/local/strangers.hpp"
#include "main/local_agent.hpp"
#include "trust/users_file.hpp"

using namespace dockherd;
using namespace dockherd::cli;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;
using testing::IsEmpty;

namespace {

constexpr std::uint32_t address_of_host2 = 0x0a000002;

std::string beacon_of(const trust::HerdKey& key, std::uint16_t port) {
  const bus::BusKeys keys({key});
  std::string datagram = bus::encode_beacon_to_tag({keys.node(), port, address_of_host2});
  for (const std::uint8_t byte : keys.beacon_tag(datagram)) datagram += static_cast<char>(byte);
  return datagram;
}

json nodes_of(std::size_t count) {
  return json(count, json::object());
}

TEST(Strangers, are_agents_with_a_key_that_the_herd_does_not_list) {
  const trust::HerdKey ours = trust::HerdKey::generate();
  const trust::HerdKey theirs = trust::HerdKey::generate();
  const Beacons heard{{beacon_of(ours, 7401), "10.0.0.2"},
                      {beacon_of(ours, 7402), "10.0.0.3"},
                      {beacon_of(theirs, 7403), "10.0.0.4"},
                      {beacon_of(theirs, 0), "10.0.0.5"},  // It leaves.
                      {bus::encode_beacon({bus::BusKeys({ours}).node(), 7404}), "10.0.0.6"}};
  const std::set<std::string> known{"10.0.0.2:7401"};
  const OwnKeys keys{{ours}};
  const Strangers found = find_strangers(heard, known, keys);
  EXPECT_THAT(found.with_our_key, ElementsAre("10.0.0.3"));
  EXPECT_THAT(found.with_another, ElementsAre("10.0.0.4"));

  const Findings beside_a_herd = check_strangers(found, keys, nodes_of(2));
  EXPECT_THAT(beside_a_herd,
              Contains(AllOf(Field(&Finding::verdict, Verdict::warning),
                             Field(&Finding::text, HasSubstr("10.0.0.4")),
                             Field(&Finding::commands, Contains("systemctl restart dockherd")))));
  EXPECT_THAT(check_strangers(found, keys, nodes_of(1)),
              Contains(Field(&Finding::verdict, Verdict::problem)));
  EXPECT_THAT(check_strangers({}, keys, nodes_of(1)), IsEmpty());
}

TEST(Strangers, what_is_said_of_them_depends_on_our_own_key) {
  const Beacons heard{{beacon_of(trust::HerdKey::generate(), 7401), "10.0.0.2"}};
  const OwnKeys none{trust::HerdKeys()};
  EXPECT_THAT(check_strangers(find_strangers(heard, {}, none), none, nodes_of(1)),
              ElementsAre(Field(&Finding::text, HasSubstr("this host has no herd.key"))));
  const OwnKeys unreadable;
  EXPECT_THAT(check_strangers(find_strangers(heard, {}, unreadable), unreadable, nodes_of(1)),
              ElementsAre(Field(&Finding::advice, HasSubstr("as root"))));
}

/// Files as somebody has put them there; the agent runs as nobody.
class OwnFiles : public testing::Test {
 protected:
  void SetUp() override {
    if (::geteuid() != 0) GTEST_SKIP() << "only root can give files away and take rights off";
    agent_port = &agent;
    std::string pattern = "/tmp/own-files-XXXXXX";
    folder = ::mkdtemp(pattern.data());
    ::chmod(folder.c_str(), 0755);
    static_cast<void>(key.save(folder / "herd.key"));
    static_cast<void>(trust::write_users_file(folder / "users.json", users));
    write("conf.json", R"({"users": "users.json"})");
    ::chmod((folder / "conf.json").c_str(), 0644);
    give_away("herd.key");
    give_away("users.json");
  }
  void TearDown() override {
    agent_port = nullptr;
    if (!folder.empty()) std::filesystem::remove_all(folder);
  }

  void write(const std::string& name, const std::string& text) const {
    std::ofstream(folder / name) << text;
  }
  void give_away(const std::string& name) const {
    const passwd* const user = ::getpwnam("nobody");
    ASSERT_NE(user, nullptr);
    ASSERT_EQ(::chown((folder / name).c_str(), user->pw_uid, user->pw_gid), 0);
  }
  Findings checked() const { return check_own_files(folder / "conf.json", "nobody"); }

  static auto problem(const std::string& text, const std::string& command) {
    return Contains(AllOf(Field(&Finding::verdict, Verdict::problem),
                          Field(&Finding::text, HasSubstr(text)),
                          Field(&Finding::commands, Contains(HasSubstr(command)))));
  }

  LocalAgent agent;
  std::filesystem::path folder;
  const trust::HerdKey key = trust::HerdKey::generate();
  const trust::Users users{{"ann", {}}};
};

TEST_F(OwnFiles, are_well_when_the_agent_can_read_them_and_others_cannot) {
  EXPECT_THAT(checked(), ElementsAre(Field(&Finding::verdict, Verdict::ok)));
  EXPECT_EQ(::geteuid(), 0u);
  EXPECT_EQ(::getuid(), 0u);
}

TEST_F(OwnFiles, that_root_has_copied_are_the_agents_to_be) {
  for (const std::string name : {"herd.key", "users.json"}) {
    ASSERT_EQ(::chown((folder / name).c_str(), 0, 0), 0);
    EXPECT_THAT(checked(), problem("cannot read", "chown nobody " + (folder / name).string()));
    give_away(name);
  }
}

TEST_F(OwnFiles, that_others_may_use_are_closed_to_them) {
  ::chmod((folder / "herd.key").c_str(), 0644);
  ::chmod((folder / "users.json").c_str(), 0664);
  EXPECT_THAT(checked(), AllOf(problem("others may read the herd's key", "chmod 600"),
                               problem("others may write the users file", "chmod 600")));
  // Closed alone it would be root's only.
  ASSERT_EQ(::chown((folder / "herd.key").c_str(), 0, 0), 0);
  EXPECT_THAT(checked(), problem("others may read the herd's key", "chown nobody"));
}

TEST_F(OwnFiles, that_are_missing_or_wrong_are_named) {
  write("conf.json", R"({"key": "other.key", "users": "users.json"})");
  EXPECT_THAT(checked(), problem("the herd's key is missing", "dockherd keygen"));
  write("conf.json", R"({"http": "0.0.0.0:8080", "users": "users.json"})");
  EXPECT_THAT(checked(), problem("http must be loopback", "systemctl restart dockherd"));
  write("host.pem", "no certificate");
  write("host.key", "no key");
  write("conf.json", R"({"users": "users.json", "tls": {"cert": "host.pem", "key": "host.key"}})");
  EXPECT_THAT(checked(), problem("host.pem is not a certificate", "systemctl restart"));
  ::chmod((folder / "host.key").c_str(), 0600);
  EXPECT_THAT(checked(), problem("cannot read the certificate's key", "chown nobody"));
  write("conf.json", R"({"htpp": 1})");
  EXPECT_THAT(checked(), problem("htpp", "systemctl restart dockherd"));
}

TEST_F(OwnFiles, that_the_running_agent_has_not_read_are_said) {
  write("conf.json", R"({"users": "users.json", "hostname": "h1"})");
  HostView view;
  view.key = key.id();
  view.users = trust::id_of(users);
  const auto said = [&] { return check_running_agent(folder / "conf.json", {{"h1", view}}); };
  EXPECT_THAT(said(), IsEmpty());
  view.users_file = std::exchange(view.users, "12345678").value_or("");
  EXPECT_THAT(said(), IsEmpty()) << "the herd has more users than the file";
  view.users_file = "";
  EXPECT_THAT(said(), problem("users file", "systemctl reload dockherd"));
  view.key = "";
  EXPECT_THAT(said(), problem("key file", "systemctl restart dockherd"));
  EXPECT_THAT(check_running_agent(folder / "conf.json", {{"h2", view}}), IsEmpty());
  view.key = key.id();
  EXPECT_THAT(check_running_agent(folder / "conf.json", {{"h2", view}}), IsEmpty());
  view.key = "12345678";
  const Findings elsewhere = check_running_agent(folder / "conf.json", {{"h2", view}});
  ASSERT_EQ(elsewhere.size(), 1u);
  EXPECT_THAT(elsewhere[0].text, AllOf(HasSubstr(key.id()), HasSubstr("12345678")));
}

}  // namespace
