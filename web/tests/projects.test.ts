// What the page says of projects, their tasks and their past.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isHelperName, shownName } from "../src/herd/container_names";
import { withoutHelperEvents } from "../src/herd/event_log";
import { seriesOf, type UsagePoint } from "../src/herd/history";
import { protectionOf, releaseText, type Release } from "../src/herd/project_summary";
import type { VolumeRow } from "../src/herd/standbys";
import { event } from "./made";

const id = "4dp4w7oco5ept12dw8n4llko6";
const helper = "dockherd-standby-e4c99e9de4ea-19ea4040";

test("a task is named by its service and slot", () => {
  assert.equal(shownName(`shop_db.1.${id}`, "shop"), "shop/db-1");
  assert.equal(shownName(`my_shop_web.12.${id}-starting`, "my_shop"), "my_shop/web-12 (starting)");
  assert.equal(shownName(`shop_agent.${id}.${id}`, "shop"), "shop/agent");
  assert.equal(shownName(`lone.2.${id}`), "lone-2");
  assert.equal(shownName("node-1.lab.bob"), "node-1.lab.bob");
});

test("helpers are known by their names, and take their networks' events along", () => {
  assert.deepEqual([helper, "dockherd", "dockherd-agent", "web-1"].map(isHelperName), [true, false, false, false]);
  const connect = (container: string) => ({ ...event("connect", "none", "host1", { container }), Type: "network" });
  const events = [event("start", helper), connect(`${helper}-id`), event("start", "web"), connect("web-id")];
  assert.deepEqual(withoutHelperEvents(events), events.slice(2));
});

test("data is protected only if every volume is", () => {
  const volume = (more: Partial<VolumeRow>): VolumeRow => ({ name: "rows", host: "host1", size: null, owner: "", standbys: [], problems: [], ...more });
  const standbys = [{ host: "host2", state: "current", age: 1 }];
  const cases = [[], [volume({ standbys })], [volume({ standbys }), volume({})], [volume({ standbys, problems: ["late"] })]];
  assert.deepEqual(cases.map((volumes) => protectionOf(volumes).text), ["no volumes", "protected by standby", "1 volume not protected", "1 volume at risk"]);
});

test("a release that has not succeeded is named beside the current one", () => {
  const release = (number: number, state: Release["state"]): Release => ({ number, state, created: 0, user: "", commit: "", restores: 0, changes: [], failures: [] });
  assert.equal(releaseText({ current: 7, releases: [release(7, "succeeded")] }), "release 7");
  assert.equal(releaseText({ current: 7, releases: [release(7, "succeeded"), release(8, "rolled back")] }), "release 7; 8 rolled back");
  assert.equal(releaseText({ current: 0, releases: [release(1, "deploying")] }), "release 1 deploying");
});

test("a time without measurements is a gap in a chart", () => {
  const point = (time: number, cpus: number): UsagePoint => ({ time, cpus, memory_bytes: 0, disk_used_bytes: 0, disk_bytes_per_second: 0, requests: 0, errors: 0 });
  const usage = { step: 60, points: [point(0, 1), point(60, 2), point(300, 3)], missing: [] };
  assert.deepEqual(seriesOf(usage, ({ cpus }) => cpus), [[0, 60, 120, 300], [1, 2, null, 3]]);
});
