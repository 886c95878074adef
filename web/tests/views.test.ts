// What the page makes of what it knows: routes, searches, orders, colours, words, results.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { LogLine } from "../src/api/log_frames";
import { formatBytes, formatSpan, releaseOf } from "../src/format";
import { actions, actionsFor, needsQuestion } from "../src/herd/actions";
import { createFields, emptyForm, findMistake, formField, newKey, type CreateForm } from "../src/herd/create_request";
import { groupContainers, HostLists } from "../src/herd/grouping";
import { groupImages, splitName } from "../src/herd/images";
import { commandText, labelsOf, restartText } from "../src/herd/inspection";
import { batchesOf, outcomeOf, progressOf, summed } from "../src/herd/job";
import { appendLines, blockLines, justAfter } from "../src/herd/log_buffer";
import { EventLog } from "../src/herd/event_log";
import { projectsOf } from "../src/herd/projects";
import { ownFailure, PullProgress } from "../src/herd/pull_progress";
import { findContainer, matcher } from "../src/herd/search";
import { asBefore, sortContainers } from "../src/herd/sorting";
import { Turns } from "../src/herd/turns";
import { nextRow, rowsBetween } from "../src/parts/row_keys";
import { distance } from "../src/parts/spatial";
import { readRoute, takeToken, writeRoute } from "../src/routes";
import { container, event } from "./made";

test("a route reads as it was written", () => {
  const query = { q: "label:a=b&c #1?", sort: "-host" };
  assert.deepEqual(readRoute(writeRoute("container", query, "host1/web 1")), { screen: "container", id: "host1/web 1", query });
  assert.equal(readRoute("#/nowhere").screen, "overview");
  assert.equal(readRoute("").screen, "overview");
  assert.equal(readRoute("#/container/%zz").id, "%zz");
});

test("a token is taken out of the address, and nothing else is", () => {
  const link = writeRoute("containers", { q: "web", token: "dht_x" });
  assert.deepEqual(takeToken(link), { token: "dht_x", fragment: "#/containers?q=web" });
  assert.deepEqual(takeToken("#/herd"), { token: null, fragment: "#/herd" });
});

test("each word of a search must fit, anywhere or in the field that it names", () => {
  const all = [
    container("web-1", { host: "host1", labels: { app: "shop" } }),
    container("web-2", { host: "host2", state: "exited", template: "web" }),
    container("db", { host: "host2", image: "postgres:16", volumes: ["data", "logs"], networks: ["shop"] }),
  ];
  const found = (search: string) => all.filter(matcher(search)).map((each) => each.name);
  assert.deepEqual(found(""), ["web-1", "web-2", "db"]);
  assert.deepEqual(found("web host2"), ["web-2"]);
  assert.deepEqual(found("host:host2 image:POSTGRES"), ["db"]);
  assert.deepEqual(found("label:app=shop"), ["web-1"]);
  assert.deepEqual(found("template:none"), ["web-1", "db"]);
  assert.deepEqual(found("host:web"), []);
  assert.deepEqual(found("volume:=logs network:=shop"), ["db"]);
});

test("how a container is whose host does not answer nobody knows", () => {
  const lost = container("a", { stale: true });
  assert.deepEqual([...groupContainers([lost, container("b")], "state").keys()].sort(), ["running", "unknown"]);
  assert.deepEqual(["state:running", "state:=unknown"].map((search) => matcher(search)(lost)), [false, true]);
});

test("what a link asks for is the whole text, and what is unhealthy is not healthy", () => {
  const all = [
    container("a", { host: "web1", image: "nginx", health: "healthy" }),
    container("b", { host: "web10", image: "nginx:1.27", health: "unhealthy" }),
  ];
  const found = (search: string) => all.filter(matcher(search)).map((each) => each.name);
  assert.deepEqual(found("host:web1"), ["a", "b"]);
  assert.deepEqual(found("host:=web1"), ["a"]);
  assert.deepEqual(found("image:=nginx:latest"), ["a"]);
  assert.deepEqual(found("state:healthy"), ["a"]);
  assert.deepEqual(found("state:=unhealthy"), ["b"]);
});

test("a link's container is the one of that name, or the only one whose id begins so", () => {
  const all = new Map(["db01", "db02", "e5"].map((id) => [id, container(`name-of-${id}`, { id })]));
  const found = (reference: string) => findContainer(all, reference)?.id;
  assert.deepEqual(["db02", "name-of-db01", "e"].map(found), ["db02", "db01", "e5"]);
  assert.deepEqual(["db", "", "x"].map(found), [undefined, undefined, undefined]);
  all.set("f0", container("db", { id: "f0" }));
  assert.equal(found("db"), "f0");
});

test("what comes while others are at it waits for its turn", async () => {
  const turns = new Turns(2);
  const begun: number[] = [];
  const ends: (() => void)[] = [];
  const all = [1, 2, 3].map((number) => turns.take(() => {
    begun.push(number);
    return new Promise<void>((resolve, reject) => ends.push(number === 1 ? reject : resolve));
  }));
  assert.deepEqual(begun, [1, 2]);
  ends[0]?.();
  await assert.rejects(all[0]!);
  assert.deepEqual(begun, [1, 2, 3]);
  ends.forEach((end) => end());
  await Promise.all(all.slice(1));
});

test("events are counted also when they are no longer kept", () => {
  const news = Array.from({ length: 2500 }, (_, n) => ({ ...event("start", "a"), id: `${n}` }));
  const log = new EventLog().with(news.slice(0, 2100));
  assert.deepEqual([log.list.length, log.with(news.slice(2000)).heard - log.heard], [2000, 400]);
  assert.equal(log.with([event("exec_start: sh", "a")]), log, "of a health check, say");
});

test("names are sorted by their numbers, and from the end when asked", () => {
  const all = ["web-10", "web-9", "api"].map((name, age) => container(name, { created: age }));
  assert.deepEqual(sortContainers(all, "name").map((each) => each.name), ["api", "web-9", "web-10"]);
  assert.deepEqual(sortContainers(all, "-name").map((each) => each.name), ["web-10", "web-9", "api"]);
  assert.deepEqual(sortContainers(all, "created").map((each) => each.name), ["api", "web-9", "web-10"], "youngest first");
});

test("groups have letters of their own, and keep their tones as others grow", () => {
  const some = ["web", "worker", "web", "wiki"].map((template, n) => container(`${n}`, { template }));
  const groups = groupContainers(some, "template");
  assert.equal(new Set([...groups.values()].map((group) => group.letter)).size, 3);
  assert.deepEqual([...groups.keys()][0], "web");
  const more = groupContainers([...some, ...some.slice(1, 2), ...some.slice(1, 2)], "template");
  assert.equal(more.get("web")?.tone, groups.get("web")?.tone);
});

test("what is offered fits some of the selected, and never a host that is away", () => {
  const names = (...states: Parameters<typeof container>[1][]) =>
    actionsFor(states.map((more, n) => container(`${n}`, more))).map((action) => action.name);
  assert.deepEqual(names({ state: "exited" }), ["start", "remove"]);
  assert.deepEqual(names({ state: "running" }, { state: "paused" }), ["stop", "restart", "pause", "unpause", "kill", "remove"]);
  assert.deepEqual(names({ stale: true }), []);
  const [start, stop] = actions;
  assert.ok(start && stop && !needsQuestion(start, 500) && needsQuestion(stop, 11) && !needsQuestion(stop, 10));
});

test("an end that nobody knows is neither done nor failed", () => {
  assert.equal(outcomeOf({ statusCode: 304 }).outcome, "done");
  assert.equal(outcomeOf({ statusCode: 409, error: "in use", code: "docker_refused" }).outcome, "failed");
  assert.equal(outcomeOf({ error: "gone", code: "peer_lost" }).outcome, "unknown");
  assert.equal(outcomeOf(undefined).outcome, "unknown");
  const items = (["done", "done", "failed", "waiting"] as const).map((outcome, n) => ({ id: `${n}`, name: "", host: "", outcome, why: "" }));
  assert.deepEqual(progressOf(items), { asked: 4, done: 2, failed: 1, unknown: 0 });
});

test("batches hold everything once", () => {
  for (const size of [0, 1, 19, 21, 1000]) {
    const items = Array.from({ length: size }, (_, n) => n);
    assert.deepEqual(batchesOf(items).flat(), items);
  }
  assert.equal(batchesOf(Array.from({ length: 1000 })).length, 40);
});

test("keys move within the list, and to the nearest tile in their direction", () => {
  assert.equal(nextRow("ArrowUp", 0, 10, 5), 0);
  assert.equal(nextRow("PageDown", 7, 10, 5), 9);
  assert.equal(nextRow("x", 7, 10, 5), null);
  const rows = ["new", "a", "b", "c"].map((id) => ({ id }));
  assert.deepEqual(rowsBetween(rows, "a", 2).map((row) => row.id), ["a", "b"], "wherever it has moved");
  assert.deepEqual(rowsBetween(rows, "gone", 2).map((row) => row.id), ["b"]);
  const box = (left: number, top: number) => ({ left, top, right: left + 10, bottom: top + 10 });
  assert.equal(distance(box(0, 0), box(0, 20), [1, 0]), null);
  assert.ok(distance(box(0, 0), box(20, 0), [1, 0])! < distance(box(0, 0), box(20, 20), [1, 0])!);
});

test("figures are short", () => {
  assert.deepEqual([0, 1023, 1536, 25275895808, 1.5 * 2 ** 40].map(formatBytes), ["0 B", "1023 B", "1.5 KiB", "23.5 GiB", "1.5 TiB"]);
  assert.deepEqual([0.4, 59, 60, 7200, 200000].map(formatSpan), ["0 s", "59 s", "1 min", "2 h", "2 d"]);
  assert.deepEqual(["20.10.24+dfsg1", "0.2.0+git20260102.030405.0a1b2c3", "28.5.1"].map(releaseOf), ["20.10.24", "0.2.0", "28.5.1"]);
});

test("the first mistake in a form is named, and what is right becomes an action's fields", () => {
  const form = { ...emptyForm, template: "web", instances: "3", name: "web-{n}", env: "A=1\n\n B=x=y", labels: "app=shop" };
  assert.equal(findMistake(form), null);
  assert.deepEqual(createFields(form), {
    template: "web", instances: 3, name: "web-{n}", start: true, env: ["A=1", "B=x=y"], labels: { app: "shop" },
  });
  const wrong = (changes: Partial<CreateForm>) => findMistake({ ...form, ...changes })?.field;
  assert.equal(wrong({ template: "" }), "template");
  assert.equal(wrong({ from: "image" }), "image");
  assert.equal(wrong({ instances: "1.5" }), "instances");
  assert.equal(wrong({ name: "web" }), "name");
  assert.equal(wrong({ labels: "app" }), "labels");
  assert.match(newKey(), /^[0-9a-f]{32}$/);
});

test("ports, volumes, limits, network and host become fields as on Docker's command line", () => {
  const form: CreateForm = { ...emptyForm, from: "image", image: "nginx" };
  assert.deepEqual(createFields(form), { image: "nginx", instances: 1, start: true }, "what is left empty is not sent");
  const full: CreateForm = {
    ...form, ports: "8080:80\n127.0.0.1:53:53/udp ", volumes: "data:/var/lib/data\n/srv:/srv:ro", memory: " 512m", cpus: "1.5",
    restart: "on-failure", retries: "3", network: "shop", host: "host2",
  };
  assert.equal(findMistake(full), null);
  assert.deepEqual(createFields(full), {
    image: "nginx", instances: 1, start: true, ports: ["8080:80", "127.0.0.1:53:53/udp"], volumes: ["data:/var/lib/data", "/srv:/srv:ro"],
    memory: "512m", cpus: "1.5", restart: "on-failure:3", network: "shop", host: "host2",
  });
  assert.equal(createFields({ ...full, retries: "" })["restart"], "on-failure");
  assert.equal(createFields({ ...full, restart: "always" })["restart"], "always", "times are for failures only");
});

test("what Docker would not take is named at its field", () => {
  const good = {
    ports: ["80", "8080:80", "8000-8010:80-90", "8000-8010:80", "127.0.0.1::80", "[::1]:80:80/tcp", "53:53/udp"],
    volumes: ["/data", "data:/data", "data-{n}:/data", "/srv:/srv:ro,z"],
    memory: ["512m", "1.5 GiB", "2G", "8000000"],
    cpus: ["1.5", ".5", "2"],
  };
  const bad = {
    ports: ["web", "80:", "8080:80:90", "70000:80", "0:80", "80/http", "8000-8010:80-85", "127.0.0.1:80", "1-2-3"],
    volumes: ["data", "data:lib", "data:/", "../data:/data", "a:/b:ro:z", "data:/data:"],
    memory: ["5m", "lots", "-1"],
    cpus: ["0", "1,5", "two", "0.001"],
  };
  for (const [field, texts] of Object.entries(good)) {
    for (const text of texts) assert.equal(findMistake({ ...emptyForm, template: "web", [field]: text }), null, text);
  }
  for (const [field, texts] of Object.entries(bad)) {
    for (const text of texts) assert.equal(findMistake({ ...emptyForm, template: "web", [field]: text })?.field, field, text);
  }
  assert.deepEqual(["ports[1]", "cmd", "body.Image", undefined].map(formField), ["ports", "command", null, null]);
});

test("images are told by their names, with all hosts that have one", () => {
  const image = (Id: string, RepoTags: string[] | null, Nodes: string[]) => ({ Id, RepoTags, Nodes, Size: 1, Created: 1 });
  const rows = groupImages([
    image("sha256:aaa", ["web:1", "web:latest"], ["h1"]),
    image("sha256:bbb", ["web:1"], ["h2", "h3"]),
    image("sha256:0123456789abcdef", null, ["h1"]),
  ]);
  assert.deepEqual(rows.map((row) => [row.name, row.hosts.length, row.versions]), [
    ["web:1", 3, 2], ["web:latest", 1, 1], ["0123456789ab", 1, 1],
  ]);
  assert.deepEqual(splitName("h:443/acme/api"), { image: "h:443/acme/api", tag: "latest" });
  assert.deepEqual(splitName("h:443/acme/api:4.1"), { image: "h:443/acme/api", tag: "4.1" });
  assert.deepEqual(splitName("web@sha256:ab"), { image: "web@sha256:ab", tag: "" });
});

test("each host of a pull gets on by itself, and the error is kept", () => {
  const progress = new PullProgress(["h1", "h2"]);
  progress.take({ id: "h1: aa", status: "Downloading", progressDetail: { current: 50, total: 100 } });
  progress.take({ id: "h1: bb", status: "Pull complete" });
  progress.take({ status: "h2: Status: Image is up to date for web:1" });
  progress.take({ error: "h1: no space left" });
  const [first, second] = progress.all();
  assert.ok(first && Math.abs(first.share - 0.675) < 1e-9 && !first.ended);
  assert.deepEqual(second, { host: "h2", share: 1, ended: true });
  assert.equal(progress.error, "h1: no space left");
  const alone = new PullProgress(["h1"]);
  alone.take({ status: "Status: Downloaded newer image for web:1" });
  assert.equal(alone.all()[0]?.ended, true, "one host is not named");
});

test("each host is told its own error, and errors that are alike are told once", () => {
  const hosts = ["h1", "h2", "h3", "h-4.x"];
  const text = "h1, h3: no space left; look: at /var; h-4.x: in use";
  assert.deepEqual(hosts.map((host) => ownFailure(text, host, hosts)), [
    "no space left; look: at /var", "It did not say that it has the image.", "no space left; look: at /var", "in use",
  ]);
  assert.equal(ownFailure("pull access denied", "h2", hosts), "pull access denied");
  const items = hosts.map((name) => ({ id: name, name, host: "", outcome: "failed" as const, why: ownFailure(text, name, hosts) }));
  assert.deepEqual(summed(items).map(({ item, others }) => [item.name, others.map((each) => each.name)]), [["h1", ["h3"]], ["h2", []], ["h-4.x", []]]);
  const done = items.map((item) => ({ ...item, outcome: "done" as const, why: "" }));
  assert.equal(summed(done).length, hosts.length);
});

test("what compose has made together stands together", () => {
  const all = [
    container("shop-web-10", { project: "shop" }), container("job"), container("shop-web-9", { project: "shop", host: "host2", state: "exited" }),
    container("blog-db", { project: "blog" }),
  ];
  assert.deepEqual(projectsOf(all).map(({ name, containers, running, hosts }) => [name, containers.map((each) => each.name), running, hosts]), [
    ["blog", ["blog-db"], 1, ["host1"]], ["shop", ["shop-web-9", "shop-web-10"], 1, ["host1", "host2"]], ["", ["job"], 1, ["host1"]],
  ]);
  assert.deepEqual(all.filter(matcher("project:=shop")).length, 2);
});

test("a container's own labels stand before the notes of tools, and what follows its end is a sentence", () => {
  const { given, noted } = labelsOf({ "dockherd.bulk": "1", app: "shop", "com.docker.compose.project": "x" });
  assert.deepEqual([given, noted.map(([key]) => key)], [[["app", "shop"]], ["com.docker.compose.project", "dockherd.bulk"]]);
  const words = (Name: string, MaximumRetryCount = 0) => restartText({ Name, MaximumRetryCount });
  assert.equal(words("no"), "it stays ended");
  assert.equal(words("on-failure", 3), "Docker starts it again after a failure, up to 3 times");
});

test("a log's blocks are filled, then followed by new ones; the old ones stay the same", () => {
  const lines = (from: number, to: number): LogLine[] =>
    Array.from({ length: to - from }, (_, n) => ({ from: "stdout", time: "", text: `${from + n}` }));
  const first = appendLines([], lines(0, blockLines + 10));
  const next = appendLines(first, lines(blockLines + 10, 3 * blockLines));
  assert.deepEqual(next.flatMap((block) => block.lines.map((line) => Number(line.text))), Array.from({ length: 3 * blockLines }, (_, n) => n));
  assert.equal(next[0], first[0]);
  assert.equal(new Set(next.map((block) => block.number)).size, 3);
  assert.equal(justAfter("1970-01-01T00:01:40.5Z"), "100.500000001");
  assert.equal(justAfter("1970-01-01T00:01:40.999999999Z"), "101.000000000");
});

test("commands are written as a shell takes them", () => {
  assert.equal(commandText(["sh", "-c", "echo 'a'; b"]), "sh -c 'echo '\\''a'\\''; b'");
});

test("what is drawn for a host stays the same while nothing has changed there", () => {
  const lists = new HostLists();
  const [a, b, c] = [container("b-2"), container("a-1"), container("c", { host: "host2" })];
  const first = lists.take([a!, b!, c!]);
  assert.deepEqual(first("host1").map((each) => each.name), ["a-1", "b-2"]);
  const next = lists.take([a!, b!, container("c", { host: "host2", state: "exited" })]);
  assert.equal(next("host1"), first("host1"));
  assert.notEqual(next("host2"), first("host2"));
  assert.deepEqual(next("host3"), []);
});

test("the order of before is where sorting begins", () => {
  const all = new Map(["a", "b", "c", "d"].map((name) => [`${name}-id`, container(name)]));
  const before = [container("d"), container("gone"), container("b")];
  const ordered = asBefore(all, before);
  assert.deepEqual(ordered.map((each) => each.name), ["d", "b", "a", "c"]);
  assert.equal(ordered[0], all.get("d-id"), "as it is now");
});
