// Which volumes the screen of standbys shows, and what it says before a failover.
import assert from "node:assert/strict";
import { test } from "node:test";
import { failoverSentences, protectedVolumes, standbyText, stateOfVolume, type FailoverPlan, type VolumeRow } from "../src/herd/standbys";

function volume(name: string, more: Partial<VolumeRow> = {}): VolumeRow {
  return { name, host: "host1", size: null, owner: "", standbys: [], problems: [], ...more };
}

test("plain volumes are left out, and those with problems come first", () => {
  const copied = { state: "available", standbys: [{ host: "host2", state: "current", age: 3 }] };
  const rows = [volume("plain"), volume("b", copied), volume("z", { ...copied, problems: ["late"] }), volume("a-from-host3", { kept: "a" })];
  assert.deepEqual(protectedVolumes(rows).map((row) => [row.name, stateOfVolume(row)]), [["z", "degraded"], ["a-from-host3", "kept"], ["b", "available"]]);
});

test("a standby without a whole copy has no age", () => {
  assert.equal(standbyText({ host: "host2", state: "copying", age: null }), "copying");
  assert.match(standbyText({ host: "host2", state: "late", age: 300 }), /^5.* old, late$/);
});

test("a failover says whether it loses writes", () => {
  const plan: FailoverPlan = { volumes: ["db"], containers: ["postgres"], from: "host1", to: "host2", loses: false, notes: [] };
  assert.match(failoverSentences(plan).join(" "), /from host1 to host2, with postgres\. Nothing is lost/);
  assert.match(failoverSentences({ ...plan, loses: true, age: 20, away: 5 }).join(" "), /20.* old\. Everything written since then is lost\. If host1 is only cut off/);
});
