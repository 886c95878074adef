#include "agent/controllers/certificates/lego.hpp"

#include "agent/controllers/outside_program.hpp"
#include "base/limits.hpp"
#include "base/system_programs.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::agent {

namespace {

/// The runs of lego for one order. They share a folder and a deadline.
struct LegoAttempt {
  Clock& clock;
  LegoOrder order;
  std::string program, folder;
  TimePoint deadline;
  LegoVersion version = LegoVersion::v4;

  /// Returns its output.
  asio::awaitable<Result<std::string>> run(LegoArguments words) const {
    words.insert(words.begin(), program);
    OutsideProgram lego{std::move(words), order.variables, folder, deadline - clock.now()};
    lego.input = "Y\n";  // A change of the account's key must be confirmed.
    lego.fatal_output = acme_rate_limit;
    lego.variables["LEGO_LOG_FORMAT"] = "json";
    if (!order.settings.authority.empty())
      lego.variables["LEGO_CA_CERTIFICATES"] = order.settings.authority;
    const ProgramOutcome outcome = co_await run_outside_program(clock, std::move(lego));
    if (outcome.has_succeeded) co_return outcome.output;
    const Error error = lego_error(outcome.output);
    if (!outcome.has_timed_out) co_return error;
    co_return Error(errc::timeout, "lego timed out. Its last message: " + error.message);
  }

  asio::awaitable<Result<void>> prepare() {
    const LegoArguments ask_for_help{"--help"};
    const auto help = co_await run(ask_for_help);
    if (!help) co_return Error(errc::not_sent, program + " cannot be run: " + help.error().message);
    version = lego_version_in(*help);
    for (const auto& [name, text] : lego_account_files(order, version)) {
      const std::filesystem::path file = std::filesystem::path(folder) / name;
      std::error_code ignored;
      std::filesystem::create_directories(file.parent_path(), ignored);
      if (!trust::replace_file(file, text))
        co_return Error(errc::not_sent, folder + ": " + std::strerror(errno));
    }
    co_return Result<void>();
  }

  asio::awaitable<Result<std::string>> obtain() const {
    const auto output = co_await run(lego_order_arguments(order, version, folder));
    std::string file = order.name + ".pem";
    std::ranges::replace(file, '*', '_');
    auto pem = read_text_file(folder + "/certificates/" + file, limits::json_bytes);
    if (!pem && !output) co_return output.error();
    co_return pem;
  }

  bool needs_registration(const Result<std::string>& outcome) const {
    return version == LegoVersion::v5 && !outcome &&
           outcome.error().message.contains(acme_unknown_account);
  }
};

}  // namespace

asio::awaitable<Result<std::string>> Lego::order(LegoOrder order) {
  const TimePoint deadline = clock_.now() + std::chrono::seconds(longest_order_seconds - 60);
  const auto program = co_await source_.program();
  if (!program) co_return Error(errc::not_sent, program.error().message);
  const auto folder = create_private_folder("dockherd-acme");
  if (!folder) co_return Error(errc::not_sent, folder.error().message);
  const RemovedFolder removed(*folder);
  LegoAttempt attempt{clock_, std::move(order), *program, *folder, deadline};
  if (auto prepared = co_await attempt.prepare(); !prepared) co_return prepared.error();
  auto pem = co_await attempt.obtain();
  if (!attempt.needs_registration(pem)) co_return pem;

  // Another order may register the account while this one waits.
  KeyedMutex::Lock lock = co_await registering_.lock(attempt.order.settings.directory);
  pem = co_await attempt.obtain();
  if (!attempt.needs_registration(pem)) co_return pem;
  const std::vector<LegoArguments> steps = lego_registration(attempt.order, *folder);
  for (const LegoArguments& step : steps) {
    if (auto done = co_await attempt.run(step); !done) co_return done;
  }
  lock.reset();
  co_return co_await attempt.obtain();
}

}  // namespace dockherd::agent
