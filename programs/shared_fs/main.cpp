// dockherd-files serve FOLDER | mount FOLDER SERVER | make FOLDER
//
// It says "ready" on standard error, or what has failed. The cluster's secret is $SECRET.
#include <sys/stat.h>

#include <cstdio>
#include <vector>

#include "programs/shared_fs/mount.hpp"
#include "programs/shared_fs/server.hpp"

/// libfuse could load modules, which a static program cannot.
extern "C" void* __wrap_dlopen(const char*, int) {
  return nullptr;
}

int main(int count, char** arguments) {
  using namespace dockherd::shared_fs;
  try {
    const std::vector<std::string> words(arguments + 1, arguments + count);
    const char* given = std::getenv("SECRET");
    const std::string secret = given == nullptr ? "" : given;
    const std::string& folder = words.at(1);
    ::umask(0);
    if (words.front() == "serve") serve(folder, secret);
    if (words.front() == "mount") {
      Client client(words.at(2), secret);
      mount_files(folder, client);
    } else {
      if (::mkdir(folder.c_str(), 0777) < 0 && errno != EEXIST) checked(-1, folder);
      std::fputs("ready\n", stderr);
    }
  } catch (const std::exception& failure) {
    std::fputs((std::string(failure.what()) + "\n").c_str(), stderr);
    return EXIT_FAILURE;
  }
}
