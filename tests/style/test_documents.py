"""Checks of the documents that need no herd. Each is shown to fail on a planted fault."""

import pathlib
import re

import pytest

import documents
import tour
from tree import ROOT, project_files, read


def pages():
    return [path for path in project_files() if path.suffix == ".md"]


def for_users():
    """The README and what it leads to; notes in other folders are for who works there."""
    return [path for path in pages() if str(path) == "README.md" or path.parts[0] == "docs"]


def assert_none(findings):
    assert not findings, "\n" + "\n".join(findings)


def test_the_readme_of_a_folder_names_its_headers() -> None:
    headers = [path for path in project_files() if path.suffix == ".hpp" and path.parts[0] not in ("tests", "bench")]
    assert len(headers) > 100
    assert_none([f"{path.parent}/README.md does not name {path.stem}" for path in headers
                 if not re.search(rf"\b{path.stem}\b", read(path.parent / "README.md"))])


def test_the_reference_has_every_label_of_the_code() -> None:
    sources = [read(path) for path in project_files() if path.suffix in (".hpp", ".cpp") and path.parts[0] not in ("tests", "bench")]
    labels = set(re.findall(r'"(dockherd\.[a-z][a-z.-]*)"', "".join(sources))) - {"dockherd.borrowed", "dockherd.internal", "dockherd.token."}
    assert len(labels) > 30
    reference = read(pathlib.Path("docs/reference/labels.md"))
    assert_none(sorted(label for label in labels if f"`{label}" not in reference))
    known = re.findall(r'"([a-z-]+)"', read(pathlib.Path("model/unknown_labels.cpp")))
    assert set(known) == {label.split(".")[1] for label in labels}


def test_every_block_of_commands_says_who_runs_it():
    assert len(for_users()) > 5
    assert_none([finding for path in for_users()
                 for finding in documents.shell_blocks(path, read(path))])


@pytest.mark.parametrize("block", [
    "```sh\nls\n```\n", "```sh tuor\nls\n```\n", "```sh elsewhere\nls\n```\n",
    "```bash\nls\n```\n", "```\nsudo docker ps\n```\n", "```\n$ ls\n```\n",
    "- so:\n  ```sh tour\n  ls\n  ```\n",
])
def test_commands_that_nobody_runs_are_found(block):
    assert ":3: " in documents.shell_blocks("a.md", "# A\n\n" + block.replace("- so:\n", ""))[0]


@pytest.mark.parametrize("block", [
    "```sh tour\nls\n```\n", "```sh tour fails\nls nowhere\n```\n", "```sh package\nls\n```\n",
    "```sh elsewhere needs a second machine\nls\n```\n", "```json\n{}\n```\n",
    "```\nCONTAINER ID   IMAGE\n```\n",
])
def test_what_says_who_runs_it_is_no_finding(block):
    assert documents.shell_blocks("a.md", block) == []


def test_commands_of_pages_can_be_read():
    for path in for_users():
        for who in ("tour", "package"):
            tour.steps_of(read(path), who)


def test_commands_are_read_as_a_shell_takes_them():
    text = ("# A\n```sh package\nnever\n```\n```sh tour\n# a comment\none  # it's a word\n\n"
            "two \\\n  more\nthree '{\n  \"a\": 1}'\n```\n```json\nno\n```\n"
            "```sh tour fails\ncat <<END\nfour\n\nEND\nfor i in 1 2; do\n  echo $i\ndone\n```\n")
    steps = tour.steps_of(text)
    assert [step.command for step in steps] == [
        "one  # it's a word", "two \\\n  more", "three '{\n  \"a\": 1}'",
        "cat <<END\nfour\n\nEND", "for i in 1 2; do\n  echo $i\ndone"]
    assert [step.fails for step in steps] == [False] * 3 + [True] * 2
    with pytest.raises(ValueError, match="line 3"):
        tour.steps_of("A\n\n```sh tour\necho 'no end\n```\n")


def test_links_lead_somewhere():
    def exists(name):
        return (ROOT / name).exists()

    assert_none([finding for path in pages()
                 for finding in documents.links(path, read(path), read, exists)])


@pytest.mark.parametrize("link, sound", [
    ("[x](b.md)", True), ("[x](../a.txt)", True), ("[x](b.md#two-words)", True), ("[x](#here)", True),
    ("`[x](nowhere.md)`", True), ("[x](https://example.com/none)", True), ("![x](b.md)", True),
    ("[x](c.md)", False), ("[x](b.md#three)", False), ("[x](#there)", False),
    ("[x](../../a.txt)", False), ("![x](c.png)", False), ("[`x`](c.md)", False),
])
def test_a_link_that_leads_nowhere_is_found(link, sound):
    files = {"docs/b.md": "## Two `words`!\n", "a.txt": ""}
    found = documents.links(pathlib.Path("docs/a.md"), f"# Here\n\n{link}\n", files.get,
                            files.__contains__)
    assert found == [] if sound else ":3: " in found[0]
