#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/projects/pasted_project.hpp"
#include "agent/controllers/projects/release_plan.hpp"
#include "agent/controllers/projects/spec_changes.hpp"
#include "engine_api/herd/network_id.hpp"
#include "model/service_extensions.hpp"
#include "tests/unit/compose/written_project.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class ProjectSpecsTest : public testing::Test {
 protected:
  using Kind = ArchivedFile::Kind;

  ProjectSpecsTest() { facts.directory = "/shop"; }

  Result<compose::ProjectSpecs> specs_of(const std::string& text) const {
    return compose::specs_of_project(compose::load_written({{"compose.yaml", text}}).value().model,
                                     facts);
  }
  /// Of a service with that image and these keys.
  json web_with(const std::string& keys) const {
    return specs_of("services:\n  web: {image: shop, " + keys + "}").value().services.back();
  }
  static json extension_of(const json& spec) {
    return json::parse(text_at(spec, {"Labels", model::container_extension}));
  }
  static const json& mounts_of(const json& spec) {
    return member_at(spec, {"TaskTemplate", "ContainerSpec", "Mounts"});
  }
  void put_folder(const std::string& path, const std::string& file, const std::string& contents) {
    facts.local_files[path] = {{"", "", 0755, 0, 0, Kind::folder}, {file, contents}};
  }

  compose::ProjectFacts facts;
};

TEST_F(ProjectSpecsTest, a_service_has_what_swarm_s_specification_has_and_the_rest_in_a_label) {
  const json spec = web_with(
      "entrypoint: [], command: run -x, environment: {A: '{{.Name}}', B: '{{.Task.Slot}}', C: "
      "null}, cpus: 0.5,"
      "ports: ['80:8080', '127.0.0.1:53:53/udp'], privileged: true, devices: [/dev/fuse], gpus: "
      "all,"
      "expose: [90-91], deploy: {replicas: 3, resources: {limits: {memory: 1g}}}");
  const json& container = spec["TaskTemplate"]["ContainerSpec"];
  EXPECT_EQ(spec["Name"], "shop_web");
  EXPECT_EQ(spec["Mode"]["Replicated"]["Replicas"], 3);
  EXPECT_EQ(container["Command"], json::array({""}));
  EXPECT_EQ(container["Args"], json::array({"run", "-x"}));
  EXPECT_THAT(
      strings_in(container["Env"]),
      ElementsAre(testing::Ne("A={{.Name}}"), "B={{.Task.Slot}}", "DOCKHERD_NODE={{.Task.Slot}}"));
  EXPECT_EQ(spec["TaskTemplate"]["Resources"],
            json::parse(R"({"Limits": {"NanoCPUs": 500000000, "MemoryBytes": 1073741824}})"));
  EXPECT_EQ(
      spec["EndpointSpec"]["Ports"],
      json::parse(
          R"([{"Protocol": "tcp", "TargetPort": 8080, "PublishedPort": 80, "PublishMode": "ingress"}])"));
  EXPECT_EQ(extension_of(spec),
            json::parse(R"({"ExposedPorts": {"53/udp": {}, "90/tcp": {}, "91/tcp": {}},
      "HostConfig": {"Privileged": true, "PortBindings": {"53/udp": [{"HostIp": "127.0.0.1", "HostPort": "53"}]},
        "Devices": [{"PathOnHost": "/dev/fuse", "PathInContainer": "/dev/fuse", "CgroupPermissions": "rwm"}],
        "DeviceRequests": [{"Count": -1, "Capabilities": [["gpu"]]}]}})"));
}

TEST_F(ProjectSpecsTest, servers_always_come_back_and_what_is_awaited_never) {
  const auto condition = [](const json& spec) {
    return text_at(spec, {"TaskTemplate", "RestartPolicy", "Condition"});
  };
  EXPECT_EQ(condition(web_with("ports: [80]")), "any");
  EXPECT_EQ(condition(web_with("healthcheck: {disable: true}")), "on-failure");
  EXPECT_EQ(condition(web_with("ports: [80], restart: 'no'")), "none");
  const auto specs = specs_of(
                         "services: {a: {image: a, depends_on: {z: {condition: "
                         "service_completed_successfully}}}, z: {image: z}}")
                         .value();
  EXPECT_EQ(condition(specs.services[0]), "none");
  EXPECT_EQ(specs.services[1]["Labels"][model::depends_on_extension],
            "shop_z:service_completed_successfully");
}

TEST_F(ProjectSpecsTest, what_is_only_read_travels_and_what_is_written_to_is_a_volume) {
  put_folder("/shop/html", "index.html", "one");
  put_folder("/shop/uploads", ".gitkeep", "");
  facts.local_files["/shop/site.conf"] = {{"", "listen 80;"}};
  const std::string keys =
      "volumes: ['./html:/srv:ro', './site.conf:/etc/site.conf', './uploads:/srv/up/loads', "
      "'./rows:/rows']";
  const auto specs = specs_of("services: {web: {image: a, " + keys + "}}").value();
  const json bundles = json::parse(text_at(specs.services[0], {"Labels", model::files_extension}));
  ASSERT_EQ(bundles.size(), 2u);
  const auto html = std::ranges::find(specs.files, bundles["/srv"][0].get<std::string>(),
                                      &compose::ProjectFile::name);
  std::vector<std::string> names;
  for (const auto& file : model::BundledFiles(model::files_in_bundle(html->data).value()))
    names.push_back(file.name);
  EXPECT_THAT(names, ElementsAre("", "index.html", "up", "up/loads"))
      << "with a place for the inner mount";
  EXPECT_EQ(mounts_of(specs.services[0])[0]["Source"], "shop_uploads.local");
  EXPECT_EQ(mounts_of(specs.services[0])[1]["Source"], "shop_rows.local");
  EXPECT_THAT(specs.remarks, ElementsAre(testing::EndsWith("writable: ./site.conf")));

  const json before = web_with(keys);
  put_folder("/shop/html", "index.html", "two");
  EXPECT_NE(web_with(keys)["Labels"][model::files_extension],
            before["Labels"][model::files_extension]);
}

TEST_F(ProjectSpecsTest, a_folder_that_has_become_a_volume_stays_one_with_more_replicas) {
  put_folder("/shop/data", "seed", "rows");
  EXPECT_EQ(mounts_of(web_with("volumes: ['./data:/data']")).size(), 1u);
  EXPECT_TRUE(mounts_of(web_with("volumes: ['./data:/data'], scale: 2")).empty());
  facts.volumes.insert("shop_data.local");
  EXPECT_EQ(mounts_of(web_with("volumes: ['./data:/data'], scale: 2")).size(), 1u);
  EXPECT_THAT(
      specs_of("services: {web: {image: a, volumes: ['./data:/data'], deploy: {mode: global}}}")
          .error()
          .message,
      HasSubstr("./data would be a volume on one host"));
}

TEST_F(ProjectSpecsTest, an_image_s_volumes_are_kept_and_a_cluster_s_are_used_on) {
  facts.images["web"] = {"db", "1", {"/var/lib/db", "/tmp"}};
  EXPECT_EQ(mounts_of(web_with("")).size(), 1u);
  EXPECT_EQ(mounts_of(web_with(""))[0]["Source"], "shop_web.var.lib.db.{{.Task.Slot}}");
  const std::string text =
      "services: {web: {image: a, volumes: ['rows:/var/lib/db']}}\nvolumes: {rows: }";
  facts.user = "ann";
  facts.is_operator = true;
  EXPECT_EQ(mounts_of(specs_of(text).value().services[0])[0]["Source"], "shop-ann_rows");
  facts.volumes.insert("rows.shop.ann");
  EXPECT_EQ(mounts_of(specs_of(text).value().services[0])[0]["Source"], "rows.shop.ann");
}

TEST_F(ProjectSpecsTest, services_that_share_volumes_through_a_third_run_on_one_host) {
  const auto specs = specs_of(R"(services:
    a: {image: a, volumes: ['x:/x']}
    b: {image: a, volumes: ['x:/x', 'y:/y']}
    c: {image: a, volumes: ['y:/y']}
    d: {image: a, volumes: ['nas:/n']}
volumes: {x: {}, y: {}, nas: {driver_opts: {type: nfs, device: ':/n', o: addr=nas}}})")
                         .value();
  std::vector<std::string> ties;
  ties.reserve(specs.services.size());
  for (const json& spec : specs.services)
    ties.push_back(text_at(spec, {"Labels", model::colocate_extension}));
  EXPECT_THAT(ties, ElementsAre("shop_x,shop_y", "shop_x,shop_y", "shop_x,shop_y", ""));
}

TEST_F(ProjectSpecsTest, a_reader_of_a_host_s_folder_runs_beside_its_writer) {
  const auto specs = specs_of(
                         "services: {a: {image: a, volumes: ['/srv/x:/x']}, b: {image: a, volumes: "
                         "['/srv/x:/x:ro', '/etc/y:/y:ro']}}")
                         .value();
  EXPECT_EQ(specs.services[1]["Labels"][model::colocate_extension], "/srv/x");
}

TEST_F(ProjectSpecsTest, a_project_keeps_its_default_limits_and_its_volumes_of_one_file) {
  facts.default_limits = {{"MemoryBytes", 1 << 28}};
  facts.local_files["/shop/acme.json"] = model::BundledFiles(1);
  const std::string keys = "volumes: ['./acme.json:/acme.json']";
  const json before = web_with(keys);
  facts.default_limits = {{"MemoryBytes", 1 << 27}};
  facts.local_files.clear();
  facts.volumes = compose::keep_facts_of(before, facts);
  EXPECT_EQ(web_with(keys)["TaskTemplate"]["Resources"], before["TaskTemplate"]["Resources"]);
  EXPECT_EQ(mounts_of(web_with(keys)), mounts_of(before));
}

TEST_F(ProjectSpecsTest, without_herd_wide_networks_all_runs_on_one_host_with_its_own_ports) {
  facts.links_networks = false;
  const json spec = web_with("ports: ['80:80']");
  EXPECT_EQ(spec["Labels"][model::colocate_extension], "shop_default");
  EXPECT_EQ(spec["EndpointSpec"]["Ports"][0]["PublishMode"], "host");
}

TEST_F(ProjectSpecsTest, changes_are_named_without_the_values_of_variables) {
  json present = web_with("environment: {WORD: old, SAME: x}, init: true");
  present["TaskTemplate"]["Networks"][0]["Target"] = engine_api::herd_network_id("shop_default");
  present["TaskTemplate"]["ForceUpdate"] = 3;
  EXPECT_TRUE(
      changes_between(present, web_with("environment: {WORD: old, SAME: x}, init: true")).empty());
  EXPECT_THAT(
      changes_between(
          present,
          web_with("environment: {WORD: new, SAME: x}, init: true, scale: 2, privileged: true")),
      ElementsAre("Privileged", "environment WORD", "replicas 1 to 2", "restart"));
}

TEST_F(ProjectSpecsTest, a_pasted_file_is_planned_and_must_not_need_other_files) {
  const auto plan_of = [this](const std::string& file) -> Result<json> {
    const auto project = read_pasted_project({{"name", "shop"}, {"file", file}}, {}, facts);
    const auto release = project ? release_of_pasted_project(*project, facts) : project.error();
    if (!release) return release.error();
    model::ReleasePlan plan;
    plan.changes = plan_release(contents_for_request(release->request, {}, 1, plan.warnings), {});
    return describe_pasted_release(*release, plan);
  };
  std::vector<std::string> steps;
  for (const json& step : json(plan_of("services: {web: {image: shop}}").value()["steps"]))
    steps.push_back(step["text"]);
  EXPECT_THAT(steps, ElementsAre("pull shop", "create the network shop_default",
                                 "create config shop_compose-file; create web"));
  for (const char* service :
       {"{build: .}", "{image: a, volumes: ['./a:/a']}", "{image: a, env_file: /etc/passwd}",
        "{image: a, env_file: web-ui.yaml}"})
    EXPECT_THAT(plan_of(std::string("services: {web: ") + service + "}").error().message,
                HasSubstr("dockherd up"));
}

}  // namespace
}  // namespace dockherd::agent
