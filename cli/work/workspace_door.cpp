#include "cli/work/workspace_door.hpp"

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "base/address.hpp"
#include "base/task_group.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

using asio::ip::tcp;

void show_address(const HerdClient& herd, const std::string& url) {
  print(printable(url) + "\n");
  std::fflush(stdout);
  const bool wants_encryption = herd.address().ssh || herd.address().base_url.starts_with("https");
  if (wants_encryption && !url.starts_with("https")) {
    remark("No browser was opened: this address sends the workspace's token unencrypted.");
  } else {
    open_in_browser(url);
  }
}

asio::awaitable<void> pass_bytes(std::shared_ptr<tcp::socket> from,
                                 std::shared_ptr<tcp::socket> to) {
  std::string piece(64u << 10, ' ');
  try {
    to->set_option(tcp::no_delay(true));
    for (;;) {
      const std::size_t size =
          co_await from->async_read_some(asio::buffer(piece), asio::use_awaitable);
      co_await asio::async_write(*to, asio::buffer(piece, size), asio::use_awaitable);
    }
  } catch (const boost::system::system_error&) {
    ::shutdown(to->native_handle(), SHUT_WR);
  }
}

asio::awaitable<void> let_in(tcp::acceptor& door, tcp::resolver::results_type entry,
                             TaskGroup& tasks) {
  for (;;) {
    const auto browser = std::make_shared<tcp::socket>(tasks.executor()),
               herd = std::make_shared<tcp::socket>(tasks.executor());
    co_await door.async_accept(*browser, asio::use_awaitable);
    try {
      co_await asio::async_connect(*herd, entry, asio::use_awaitable);
      tasks.spawn("request", pass_bytes(browser, herd));
      tasks.spawn("answer", pass_bytes(herd, browser));
    } catch (const boost::system::system_error& failure) {
      remark(entry.begin()->host_name() + ":" + entry.begin()->service_name() + ": " +
             failure.code().message());
    }
  }
}

}  // namespace

int open_workspace(HerdClient& herd, const json& answer) {
  const std::string name = text_member(answer, "host"), base = herd.address().base_url;
  if (!name.ends_with(".localhost")) {
    show_address(herd, text_member(answer, "url"));
    return exit_code::done;
  }
  const auto node = parse_host_port(base.substr(base.rfind('/') + 1), 80);
  try {
    asio::io_context loop;
    TaskGroup tasks(loop.get_executor(), get_logger("workspace"));
    const auto entry = tcp::resolver(loop).resolve(
        node && herd.address().socket_path.empty() ? node->host : "127.0.0.1",
        dump_json(member(answer, "entry_port")));
    tcp::acceptor door(loop, {asio::ip::address_v4::loopback(), 0});
    show_address(herd, "http://" + name + ":" + std::to_string(door.local_endpoint().port()) +
                           text_member(answer, "path"));
    remark(
        "This address works until Ctrl-C, without encryption. The herd's workspaceDomain gives "
        "lasting ones.");
    tasks.spawn("door", let_in(door, entry, tasks));
    loop.run();
  } catch (const boost::system::system_error& failure) {
    complain(failure.what(), exit_code::failed);
  }
  return exit_code::failed;
}

}  // namespace dockherd::cli
