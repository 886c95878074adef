#include "agent/ingress/certificates.hpp"

#include <algorithm>
#include <sstream>
#include <system_error>

#include "base/limits.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::agent {

namespace {

namespace fs = std::filesystem;

bool is_file(const fs::path& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored);
}

}  // namespace

std::vector<trust::CertificateFiles> find_certificates(const fs::path& folder) {
  std::vector<trust::CertificateFiles> found;
  std::error_code failure;
  for (fs::directory_iterator entry(folder, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    const fs::path path = entry->path();
    if (is_file(path / "fullchain.pem")) {
      found.push_back({path / "fullchain.pem", path / "privkey.pem", {}});
      continue;
    }
    const std::string ending = path.extension();
    const bool is_certificate = ending == ".pem" || ending == ".crt" || ending == ".cer";
    if (!is_certificate || !is_file(path)) continue;
    fs::path key = path;
    key.replace_extension(".key");
    found.push_back({path, is_file(key) ? key : path, {}});
  }
  std::ranges::sort(found,
                    [](const auto& a, const auto& b) { return a.certificate < b.certificate; });
  return found;
}

std::string certificates_signature(const std::vector<trust::CertificateFiles>& certificates) {
  std::ostringstream signature;
  for (const trust::CertificateFiles& files : certificates) {
    for (const fs::path& path : {files.certificate, files.key}) {
      std::error_code ignored;
      signature << path << fs::file_size(path, ignored)
                << fs::last_write_time(path, ignored).time_since_epoch().count() << "\n";
    }
  }
  return signature.str();
}

std::vector<std::string> copy_certificates(const std::vector<trust::CertificateFiles>& certificates,
                                           const fs::path& to) {
  std::vector<std::string> faults;
  std::error_code failure;
  fs::remove_all(to, failure);
  fs::create_directory(to, failure);
  std::size_t number = 0;
  for (const trust::CertificateFiles& files : certificates) {
    if (const auto usable = trust::check_certificate(files); !usable) {
      faults.push_back(usable.error().message);
      continue;
    }
    const auto certificate = read_text_file(files.certificate, limits::json_bytes);
    const auto key = read_text_file(files.key, limits::json_bytes);
    if (!certificate || !key) continue;
    const std::string both =
        files.key == files.certificate ? *certificate : *certificate + "\n" + *key;
    // HAProxy takes the first for names that none of them has.
    const fs::path copy = to / (std::to_string(1'000'000 + number++) + ".pem");
    if (!trust::replace_file(copy, both)) faults.push_back("cannot write " + copy.string());
  }
  return faults;
}

}  // namespace dockherd::agent
