#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "compose/translation/project_specs.hpp"
#include "tests/unit/compose/written_project.hpp"

namespace dockherd::compose {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class DataRisks : public testing::Test {
 protected:
  DataRisks() { facts.directory = "/shop"; }

  ProjectSpecs db_with(const std::string& mounts) const {
    const std::string file =
        "services: {db: {image: pg, volumes: [" + mounts + "]}}\nvolumes: {rows: {}, rowz: {}}";
    return specs_of_project(load_written({{"compose.yaml", file}}).value().model, facts).value();
  }
  std::vector<std::string> risks_of(const std::string& mounts) const {
    return db_with(mounts).risks["db"];
  }
  /// Returns the volumes that it mounts.
  std::set<std::string> deploy(const std::string& mounts) {
    return keep_facts_of(model::ServiceSpec(db_with(mounts).services.front()), facts);
  }

  ProjectFacts facts;
};

TEST_F(DataRisks, include_a_new_volume_while_a_host_is_away) {
  EXPECT_THAT(risks_of("'rows:/rows'"), IsEmpty());
  facts.away_hosts = {"h2"};
  EXPECT_THAT(risks_of("'rows:/rows'"),
              ElementsAre("db may start with an empty volume, because shop_rows could be on a host "
                          "that does not answer: h2"));
  facts.volumes = {"shop_rows"};
  EXPECT_THAT(risks_of("'rows:/rows'"), IsEmpty());
}

TEST_F(DataRisks, leave_out_a_volume_whose_service_waits_for_its_host) {
  deploy("'rows:/rows'");
  facts.away_hosts = {"h2"};
  EXPECT_THAT(risks_of("'rows:/rows'"), IsEmpty());
}

TEST_F(DataRisks, include_a_renamed_volume_but_not_an_added_or_a_prepared_one) {
  deploy("'rows:/rows'");
  facts.volumes = {"shop_rows"};
  EXPECT_THAT(
      risks_of("'rowz:/rows'"),
      ElementsAre("db gets the new volume shop_rowz, and no longer sees the data in shop_rows"));
  EXPECT_THAT(risks_of("'rows:/rows', 'rowz:/more'"), IsEmpty());
  EXPECT_THAT(risks_of("'rowz:/more'"), IsEmpty());
  facts.volumes.insert("shop_rowz");
  EXPECT_THAT(risks_of("'rowz:/rows'"), IsEmpty());
}

TEST_F(DataRisks, include_a_renamed_volume_whose_target_has_moved_up_or_down) {
  facts.volumes = deploy("'rows:/db/data'");
  for (const char* mounts : {"'rowz:/db'", "'rowz:/db/data/18'"})
    EXPECT_THAT(risks_of(mounts), ElementsAre(HasSubstr("no longer sees the data in shop_rows")));
  EXPECT_THAT(risks_of("'rows:/db/data', 'rowz:/db'"), IsEmpty());
  EXPECT_THAT(risks_of("'rowz:/db/database'"), IsEmpty());
}

TEST_F(DataRisks, include_a_renamed_volume_whose_host_is_away) {
  deploy("'rows:/rows'");
  facts.away_hosts = {"h2"};
  EXPECT_THAT(risks_of("'rowz:/rows'"), ElementsAre(HasSubstr("no longer sees the data")));
}

TEST_F(DataRisks, include_a_named_volume_in_the_place_of_an_anonymous_one) {
  facts.volumes = deploy("/rows");
  EXPECT_THAT(risks_of("/rows"), IsEmpty());
  EXPECT_THAT(risks_of("'rows:/rows'"), ElementsAre(HasSubstr("gets the new volume shop_rows")));
}

TEST_F(DataRisks, include_a_missing_folder_only_if_the_service_has_files_from_it) {
  const std::string mount = "'./html:/html:ro'";
  deploy(mount);
  EXPECT_THAT(risks_of(mount), IsEmpty());
  facts.local_files["/shop/html"] = {{"", "", 0755, 0, 0, ArchivedFile::Kind::folder}, {"a", "1"}};
  EXPECT_THAT(risks_of(mount), IsEmpty());
  deploy(mount);
  facts.local_files.clear();
  EXPECT_THAT(risks_of(mount), ElementsAre(HasSubstr("html does not exist here")));
}

}  // namespace
}  // namespace dockherd::compose
