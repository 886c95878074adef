#include "docker_client/create_body.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <span>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "base/words.hpp"

namespace dockherd::docker_client {

namespace {

// A namespace, because its short names have other meanings elsewhere.
namespace types {

enum class Shape { text, flag, whole, text_or_list, list, map, record, anything };

struct Type;
struct Field {
  std::string_view name;
  const Type* type;
};

struct Type {
  Shape shape;
  std::string_view expected;  ///< For messages.
  std::int64_t low = std::numeric_limits<std::int64_t>::min();
  std::uint64_t high = std::numeric_limits<std::int64_t>::max();
  const Type* item = nullptr;          ///< What a list or a map holds.
  std::span<const Field> fields = {};  ///< A record's members.
};

constexpr std::uint64_t any_size = std::numeric_limits<std::uint64_t>::max();

constexpr Type text{Shape::text, "a string"};
constexpr Type flag{Shape::flag, "true or false"};
constexpr Type whole{Shape::whole, "a whole number"};
constexpr Type count{Shape::whole, "a whole number from 0", 0, any_size};
constexpr Type weight{Shape::whole, "a whole number from 0 to 65535", 0, 65'535};
constexpr Type mode{Shape::whole, "a file's mode as a whole number (decimal)", 0, 4'294'967'295};
constexpr Type bytes{Shape::whole, "a whole number of bytes"};
constexpr Type seconds{Shape::whole, "a whole number of seconds"};
constexpr Type nanoseconds{Shape::whole, "a whole number of nanoseconds"};
constexpr Type nano_cpus{Shape::whole, "a whole number of billionths of a CPU"};
constexpr Type anything{Shape::anything, ""};
constexpr Type words{Shape::text_or_list, "a string or a list of strings", 0, 0, &text};

constexpr Type list_of(const Type& item, std::string_view expected) {
  return {Shape::list, expected, 0, 0, &item};
}
constexpr Type map_of(const Type& item, std::string_view expected) {
  return {Shape::map, expected, 0, 0, &item};
}
constexpr Type record_of(std::span<const Field> fields, std::string_view expected) {
  return {Shape::record, expected, 0, 0, nullptr, fields};
}

constexpr Type texts = list_of(text, "a list of strings");
constexpr Type lists = list_of(texts, "a list of lists of strings");
constexpr Type counts = list_of(count, "a list of whole numbers");
constexpr Type pairs = map_of(text, "an object of strings");
constexpr Type nothing = record_of({}, "an object, {}");
constexpr Type names = map_of(nothing, "an object whose values are {}");

constexpr Field health_fields[] = {{"Test", &texts},
                                   {"Interval", &nanoseconds},
                                   {"Timeout", &nanoseconds},
                                   {"StartPeriod", &nanoseconds},
                                   {"StartInterval", &nanoseconds},
                                   {"Retries", &whole}};
constexpr Type health = record_of(health_fields, "an object with Test and Interval");

constexpr Field log_fields[] = {{"Type", &text}, {"Config", &pairs}};
constexpr Type log_config = record_of(log_fields, "an object with Type and Config");

constexpr Field binding_fields[] = {{"HostIp", &text}, {"HostPort", &text}};
constexpr Type binding = record_of(binding_fields, "an object with HostPort");
constexpr Type bindings = list_of(binding, "a list of objects with HostPort");
constexpr Type ports = map_of(bindings, "an object, as {\"80/tcp\": [{\"HostPort\": \"8080\"}]}");

constexpr Field restart_fields[] = {{"Name", &text}, {"MaximumRetryCount", &whole}};
constexpr Type restart = record_of(restart_fields, "an object, as {\"Name\": \"always\"}");

constexpr Field device_fields[] = {
    {"PathOnHost", &text}, {"PathInContainer", &text}, {"CgroupPermissions", &text}};
constexpr Type device = record_of(device_fields, "an object with PathOnHost");
constexpr Type devices = list_of(device, "a list of objects with PathOnHost");

constexpr Field request_fields[] = {{"Driver", &text},
                                    {"Count", &whole},
                                    {"DeviceIDs", &texts},
                                    {"Capabilities", &lists},
                                    {"Options", &pairs}};
constexpr Type device_request = record_of(request_fields, "an object with Capabilities");
constexpr Type device_requests = list_of(device_request, "a list of objects with Capabilities");

constexpr Field device_weight_fields[] = {{"Path", &text}, {"Weight", &weight}};
constexpr Type device_weight = record_of(device_weight_fields, "an object with Path and Weight");
constexpr Type device_weights = list_of(device_weight, "a list of objects with Path and Weight");

constexpr Field rate_fields[] = {{"Path", &text}, {"Rate", &count}};
constexpr Type rate = record_of(rate_fields, "an object with Path and Rate");
constexpr Type rates = list_of(rate, "a list of objects with Path and Rate");

constexpr Field ulimit_fields[] = {{"Name", &text}, {"Soft", &whole}, {"Hard", &whole}};
constexpr Type ulimit = record_of(ulimit_fields, "an object with Name, Soft and Hard");
constexpr Type ulimits = list_of(ulimit, "a list of objects with Name, Soft and Hard");

constexpr Field bind_fields[] = {{"Propagation", &text},
                                 {"NonRecursive", &flag},
                                 {"CreateMountpoint", &flag},
                                 {"ReadOnlyNonRecursive", &flag},
                                 {"ReadOnlyForceRecursive", &flag}};
constexpr Type bind_options = record_of(bind_fields, "an object");
constexpr Field driver_fields[] = {{"Name", &text}, {"Options", &pairs}};
constexpr Type driver = record_of(driver_fields, "an object with Name and Options");
constexpr Field volume_fields[] = {
    {"NoCopy", &flag}, {"Labels", &pairs}, {"Subpath", &text}, {"DriverConfig", &driver}};
constexpr Type volume_options = record_of(volume_fields, "an object");
constexpr Field tmpfs_fields[] = {{"SizeBytes", &bytes}, {"Mode", &mode}, {"Options", &lists}};
constexpr Type tmpfs_options = record_of(tmpfs_fields, "an object");
constexpr Field image_fields[] = {{"Subpath", &text}};
constexpr Type image_options = record_of(image_fields, "an object");
constexpr Field mount_fields[] = {{"Type", &text},
                                  {"Source", &text},
                                  {"Target", &text},
                                  {"ReadOnly", &flag},
                                  {"Consistency", &text},
                                  {"BindOptions", &bind_options},
                                  {"VolumeOptions", &volume_options},
                                  {"ImageOptions", &image_options},
                                  {"TmpfsOptions", &tmpfs_options},
                                  {"ClusterOptions", &nothing}};
constexpr Type mount = record_of(mount_fields, "an object with Type, Source and Target");
constexpr Type mounts = list_of(mount, "a list of objects with Type, Source and Target");

constexpr Field host_fields[] = {{"Binds", &texts},
                                 {"ContainerIDFile", &text},
                                 {"LogConfig", &log_config},
                                 {"NetworkMode", &text},
                                 {"PortBindings", &ports},
                                 {"RestartPolicy", &restart},
                                 {"AutoRemove", &flag},
                                 {"VolumeDriver", &text},
                                 {"VolumesFrom", &texts},
                                 {"ConsoleSize", &counts},
                                 {"Annotations", &pairs},
                                 {"CapAdd", &words},
                                 {"CapDrop", &words},
                                 {"Capabilities", &anything},  // In 19.03 only.
                                 {"CgroupnsMode", &text},
                                 {"Dns", &texts},
                                 {"DnsOptions", &texts},
                                 {"DnsSearch", &texts},
                                 {"ExtraHosts", &texts},
                                 {"GroupAdd", &texts},
                                 {"IpcMode", &text},
                                 {"Cgroup", &text},
                                 {"Links", &texts},
                                 {"OomScoreAdj", &whole},
                                 {"PidMode", &text},
                                 {"Privileged", &flag},
                                 {"PublishAllPorts", &flag},
                                 {"ReadonlyRootfs", &flag},
                                 {"SecurityOpt", &texts},
                                 {"StorageOpt", &pairs},
                                 {"Tmpfs", &pairs},
                                 {"UTSMode", &text},
                                 {"UsernsMode", &text},
                                 {"ShmSize", &bytes},
                                 {"Sysctls", &pairs},
                                 {"Runtime", &text},
                                 {"Isolation", &text},
                                 {"CpuShares", &whole},
                                 {"Memory", &bytes},
                                 {"NanoCpus", &nano_cpus},
                                 {"CgroupParent", &text},
                                 {"BlkioWeight", &weight},
                                 {"BlkioWeightDevice", &device_weights},
                                 {"BlkioDeviceReadBps", &rates},
                                 {"BlkioDeviceWriteBps", &rates},
                                 {"BlkioDeviceReadIOps", &rates},
                                 {"BlkioDeviceWriteIOps", &rates},
                                 {"CpuPeriod", &whole},
                                 {"CpuQuota", &whole},
                                 {"CpuRealtimePeriod", &whole},
                                 {"CpuRealtimeRuntime", &whole},
                                 {"CpusetCpus", &text},
                                 {"CpusetMems", &text},
                                 {"Devices", &devices},
                                 {"DeviceCgroupRules", &texts},
                                 {"DeviceRequests", &device_requests},
                                 {"KernelMemory", &anything},  // In daemons before 23 only.
                                 {"KernelMemoryTCP", &bytes},
                                 {"MemoryReservation", &bytes},
                                 {"MemorySwap", &bytes},
                                 {"MemorySwappiness", &whole},
                                 {"OomKillDisable", &flag},
                                 {"PidsLimit", &whole},
                                 {"Ulimits", &ulimits},
                                 {"CpuCount", &whole},
                                 {"CpuPercent", &whole},
                                 {"IOMaximumIOps", &count},
                                 {"IOMaximumBandwidth", &count},
                                 {"Mounts", &mounts},
                                 {"MaskedPaths", &texts},
                                 {"ReadonlyPaths", &texts},
                                 {"Init", &flag}};
constexpr Type host_config = record_of(host_fields, "an object");

constexpr Field ipam_fields[] = {
    {"IPv4Address", &text}, {"IPv6Address", &text}, {"LinkLocalIPs", &texts}};
constexpr Type ipam = record_of(ipam_fields, "an object with IPv4Address");
constexpr Field endpoint_fields[] = {{"IPAMConfig", &ipam},
                                     {"Links", &texts},
                                     {"Aliases", &texts},
                                     {"NetworkID", &text},
                                     {"EndpointID", &text},
                                     {"Gateway", &text},
                                     {"IPAddress", &text},
                                     {"IPPrefixLen", &whole},
                                     {"IPv6Gateway", &text},
                                     {"GlobalIPv6Address", &text},
                                     {"GlobalIPv6PrefixLen", &whole},
                                     {"MacAddress", &text},
                                     {"DriverOpts", &pairs},
                                     {"GwPriority", &whole},
                                     {"DNSNames", &texts}};
constexpr Type endpoint = record_of(endpoint_fields, "an object");
constexpr Type endpoints = map_of(endpoint, "an object, as {\"NETWORK\": {}}");
constexpr Field networking_fields[] = {{"EndpointsConfig", &endpoints}};
constexpr Type networking = record_of(networking_fields, "an object with EndpointsConfig");

constexpr Field body_fields[] = {{"Hostname", &text},
                                 {"Domainname", &text},
                                 {"User", &text},
                                 {"AttachStdin", &flag},
                                 {"AttachStdout", &flag},
                                 {"AttachStderr", &flag},
                                 {"ExposedPorts", &names},
                                 {"Tty", &flag},
                                 {"OpenStdin", &flag},
                                 {"StdinOnce", &flag},
                                 {"Env", &texts},
                                 {"Cmd", &words},
                                 {"Healthcheck", &health},
                                 {"ArgsEscaped", &flag},
                                 {"Image", &text},
                                 {"Volumes", &names},
                                 {"WorkingDir", &text},
                                 {"Entrypoint", &words},
                                 {"NetworkDisabled", &flag},
                                 {"MacAddress", &text},
                                 {"OnBuild", &texts},
                                 {"Labels", &pairs},
                                 {"StopSignal", &text},
                                 {"StopTimeout", &seconds},
                                 {"Shell", &words},
                                 {"HostConfig", &host_config},
                                 {"NetworkingConfig", &networking}};
constexpr Type create_body = record_of(body_fields, "an object");

constexpr std::size_t longest_shown = 80;

std::string shown(const json& value) {
  return value.is_string()
             ? quote_json(shortened(value.get_ref<const std::string&>(), longest_shown))
             : describe_type(value);
}

const Field* find_field(const Type& record, std::string_view name) {
  const auto found = std::ranges::find_if(
      record.fields, [name](const Field& field) { return same_word(field.name, name); });
  return found == record.fields.end() ? nullptr : &*found;
}

/// Checks a body against its types.
class BodyCheck {
 public:
  Result<void> check(const json& value, const Type& type, const std::string& place);
  std::vector<std::string> take_remarks() { return std::move(remarks_); }

 private:
  Result<void> check_fields(const json& object, const Type& type, const std::string& place);
  void remark(const Type& record, const std::string& name, const std::string& place);

  std::vector<std::string> remarks_;
};

bool fits(const json& value, const Type& type) {
  switch (type.shape) {
    case Shape::text:
      return value.is_string();
    case Shape::flag:
      return value.is_boolean();
    case Shape::whole:
      if (value.is_number_unsigned()) return value.get<std::uint64_t>() <= type.high;
      return value.is_number_integer() && value.get<std::int64_t>() >= type.low;
    case Shape::text_or_list:
      return value.is_string() || value.is_array();
    case Shape::list:
      return value.is_array();
    case Shape::map:
    case Shape::record:
      return value.is_object();
    case Shape::anything:
      break;
  }
  return true;
}

Result<void> BodyCheck::check(const json& value, const Type& type, const std::string& place) {
  if (value.is_null()) return {};  // As if it were not there.
  if (!fits(value, type)) {
    return bad_field(place, (place.empty() ? "the body" : place) + " must be " +
                                std::string(type.expected) + ", got " + shown(value));
  }
  if (type.shape == Shape::record) return check_fields(value, type, place);
  if (type.item == nullptr || !value.is_structured()) return {};
  for (const auto& [key, item] : value.items()) {
    const std::string inner =
        value.is_array() ? "[" + key + "]" : "." + shortened(key, longest_shown);
    if (auto checked = check(item, *type.item, place + inner); !checked) return checked;
  }
  return {};
}

Result<void> BodyCheck::check_fields(const json& object, const Type& type,
                                     const std::string& place) {
  for (const auto& [key, value] : object.items()) {
    std::string inner = place;
    if (!inner.empty()) inner += '.';
    inner += key;
    const Field* field = find_field(type, key);
    if (field == nullptr) {
      if (!type.fields.empty()) remark(type, key, inner);
    } else if (auto checked = check(value, *field->type, inner); !checked) {
      return checked;
    }
  }
  return {};
}

void BodyCheck::remark(const Type& record, const std::string& name, const std::string& place) {
  std::string said = quote_json(shortened(place, longest_shown)) + " means nothing to Docker";
  std::vector<std::string_view> known;
  for (const Field& field : record.fields) known.push_back(field.name);
  if (&record == &create_body && find_field(host_config, name) != nullptr) {
    said += " there (it belongs into \"HostConfig\")";
  } else if (&record == &host_config && find_field(create_body, name) != nullptr) {
    said += " there (it belongs beside \"HostConfig\")";
  } else if (const auto nearest = nearest_word(name, known)) {
    said += " (did you mean \"" + std::string(*nearest) + "\"?)";
  }
  remarks_.push_back(std::move(said));
}

}  // namespace types
}  // namespace

Result<std::vector<std::string>> check_create_body(const json& body) {
  types::BodyCheck check;
  if (auto checked = check.check(body, types::create_body, ""); !checked) return checked.error();
  return check.take_remarks();
}

}  // namespace dockherd::docker_client
