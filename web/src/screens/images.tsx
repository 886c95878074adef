// The images of all hosts, by name: who has them, who lacks them, and pulls that make up for it.
import { useMemo, useState } from "preact/hooks";
import { count, formatBytes, formatSpan } from "../format";
import { isHelperImage } from "../herd/container_names";
import { groupImages, withTag, type ImageRow, type ListedImage } from "../herd/images";
import { herd } from "../herd/live";
import { pull } from "../herd/pull";
import type { Host } from "../herd/types";
import { keepInAddress, route } from "../navigation";
import { HelpersSwitch } from "../parts/helpers";
import { Icon } from "../parts/icon";
import { PruneButton } from "../parts/prune";
import { Empty, Screen } from "../parts/screen";
import { SearchField } from "../parts/search_field";
import { useList } from "../parts/use_list";
import { useMedia } from "../parts/use_media";
import { Where } from "../parts/where";
import { helpersShown } from "../preferences";
import { writeRoute } from "../routes";
import { may } from "../session";

function whereWords(image: ImageRow, hosts: readonly Host[]): string {
  const missing = hosts.filter((host) => !image.hosts.includes(host.name)).map((host) => host.name);
  if (missing.length === 0) return hosts.length === 1 ? "here" : `all ${hosts.length} hosts`;
  return missing.length <= 3 ? `all but ${missing.join(", ")}` : `${hosts.length - missing.length} of ${hosts.length} hosts`;
}

function PullForm() {
  const [name, setName] = useState("");
  return (
    <form
      class="pull"
      onSubmit={(event) => {
        event.preventDefault();
        if (name.trim()) void pull(name.trim());
        setName("");
      }}
    >
      <input aria-label="Image to pull" placeholder="Image to pull, nginx:1.27" value={name} spellcheck={false} autocomplete="off" onInput={(event) => setName(event.currentTarget.value)} />
      <button type="submit" class="button" disabled={!name.trim()}>
        <Icon name="download" />
        Pull onto all
      </button>
    </form>
  );
}

export function ImagesScreen() {
  const { list: images, problem } = useList<readonly ListedImage[]>("images/json", ["image", "node"]);
  const { q: search = "" } = route.value.query;
  const { hosts, containers } = herd.value;
  const isNarrow = useMedia("(max-width: 720px)");
  const there = useMemo(() => [...hosts.values()].filter((host) => !host.awaySince), [hosts]);
  const all = useMemo(() => groupImages(images ?? []), [images]);
  const others = all.filter((row) => !isHelperImage(row.name));
  const rows = helpersShown.value === "on" ? all : others;
  const used = useMemo(() => {
    const counts = new Map<string, number>();
    for (const { image } of containers.values()) counts.set(withTag(image), (counts.get(withTag(image)) ?? 0) + 1);
    return counts;
  }, [containers]);
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  const shown = rows.filter((row) => words.every((word) => row.name.toLowerCase().includes(word)));
  const incomplete = others.filter((row) => row.named && there.some((host) => !row.hosts.includes(host.name))).length;

  return (
    <Screen
      title="Images"
      full
      facts={images && `${count(rows.length, "image")}${incomplete ? `, ${incomplete} not on all hosts` : ""}`}
      tools={
        <>
          <SearchField label="Search images" value={search} onInput={(q) => keepInAddress({ q })} />
          <HelpersSwitch hasAny={others.length < all.length} />
          <PruneButton kind="images" />
          {may.value.change && <PullForm />}
        </>
      }
    >
      {problem && <p class="problem padded" role="alert">{problem}</p>}
      <table class="table images" aria-label="Images">
        <thead>
          <tr>
            <th scope="col">Name</th>
            {!isNarrow && <th scope="col" class="col-where">On</th>}
            <th scope="col" class="col-size">Size</th>
            <th scope="col" class="col-age">Age</th>
            <th scope="col" class="col-used">Containers</th>
            {may.value.change && <th class="col-pull"><span class="unseen">Actions</span></th>}
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <tr key={row.name}>
              <td class="col-image-name" title={row.name}>
                {row.named ? row.name : <>without a name <code>{row.name}</code></>}
                {row.versions > 1 && <span class="tag" title="Hosts have different images under this name">{row.versions} versions</span>}
                {isNarrow && <small class="below-name">{whereWords(row, there)}</small>}
              </td>
              {!isNarrow && <td class="col-where"><Where at={row.hosts} hosts={there} words={whereWords(row, there)} /></td>}
              <td class="col-size">{formatBytes(row.size)}</td>
              <td class="col-age">{formatSpan(Date.now() / 1000 - row.created)}</td>
              <td class="col-used">
                {used.has(row.name) && <a href={writeRoute("containers", { q: `image:=${row.name}` })}>{used.get(row.name)}</a>}
              </td>
              {may.value.change && (
                <td class="col-pull">
                  {row.named && (
                    <button type="button" class="button quiet small" aria-label={`Pull onto all: ${row.name}`} onClick={() => void pull(row.name)}>
                      Pull onto all
                    </button>
                  )}
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
      {images && shown.length === 0 && <Empty title={search ? "No image fits the search" : "No images yet"} />}
    </Screen>
  );
}
