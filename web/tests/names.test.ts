// What the page calls containers and hosts, and where hosts are found.
import assert from "node:assert/strict";
import { test } from "node:test";
import { shownContainers } from "../src/herd/http_routes";
import { openAddress, shownAddress } from "../src/herd/addresses";
import { emptyHerd, takeHosts } from "../src/herd/herd_state";
import { shortNames } from "../src/parts/short_names";
import { hasRoomForNames } from "../src/parts/tile_room";

test("names are cut so that no two look alike", () => {
  const names = [
    ...Array.from({ length: 120 }, (_, n) => `customer-portal-production-eu-west-1-reconciliation-worker-${n}`),
    ...Array.from({ length: 20 }, (_, n) => `ip-10-0-1-${n}.eu-west-1.compute.internal`),
    ...["red", "blue"].map((color) => `shop-production-${color}-frontend-with-a-long-ending`),
    "web",
  ];
  for (const room of [16, 24, 40]) {
    const short = shortNames(names, room);
    const texts = names.map(short);
    assert.equal(new Set(texts).size, names.length, `${room} letters`);
    assert.ok(texts.every((text) => text.length <= room), texts.find((text) => text.length > room));
  }
  assert.equal(shortNames(names, 16)("web"), "web");
  assert.equal(shortNames(["abcdefghijklmnopqrstuvwxyz"], 11)("abcdefghijklmnopqrstuvwxyz"), "abcde…vwxyz");
});

test("tiles have names as long as somebody need not scroll far", () => {
  assert.ok(hasRoomForNames([200, 200, 200], 1180, 800));
  assert.ok(!hasRoomForNames(Array.from({ length: 100 }, () => 60), 1180, 800));
  assert.ok(!hasRoomForNames([200, 200, 200], 330, 600), "on a telephone");
  assert.ok(hasRoomForNames([], 0, 0));
});

test("nobody is sent to their own machine in search of another node", () => {
  const host = (address: string, endpoint = "tcp://10.0.0.7:49152") =>
    takeHosts(emptyHerd, [{ hostname: "h", state: "in the pool", address, endpoint }], 1).hosts.get("h")!;
  for (const own of ["127.0.0.1:8080", "127.1.2.3:80", "localhost:8080", "[::1]:8080", "0.0.0.0:8080", ""]) {
    assert.equal(openAddress(host(own)), "", own);
    assert.equal(shownAddress(host(own)), "10.0.0.7", own);
  }
  assert.equal(openAddress(host("10.0.0.7:8080")), "10.0.0.7:8080");
  assert.equal(openAddress(host("[fd00::7]:8080")), "[fd00::7]:8080");
  assert.equal(shownAddress(host("127.0.0.1:8080", "tcp://127.0.0.1:49152")), "", "a herd on one machine");
});

test("a route's tasks are shown in order, without their ids", () => {
  const names = ["web.10.98ykwaek20hjgscydu7w0tr0h", "web.2.4757srlxi8uk84tn20qclrlbc", "plain.v2"];
  const containers = names.map((name) => ({ id: name, name, host: "oslo", state: "ready" as const }));
  const shown = shownContainers({ route: "a.org", owner: "", private: false, labels: {}, containers, certificate: null });
  assert.deepEqual(shown.map(({ name }) => name), ["plain.v2", "web-2", "web-10"]);
});
