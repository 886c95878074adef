"""docs/reference/configuration.md and the two examples have every setting that the code knows, and no other."""

import re

import pytest

import config_keys
from tree import read

PAGE = read("docs/reference/configuration.md")


def section(title, text=PAGE):
    found = re.search(rf"^## {re.escape(title)}\n(.*?)(?=^## |\Z)", text, re.MULTILINE | re.DOTALL)
    assert found, f"no section {title}"
    return found.group(1)


def rows(title, text=PAGE):
    """The table of a section: what stands in backticks in its first column -> the rest of the row."""
    return {name: rest for first, rest in re.findall(r"^\| (`[^|]*`) \|(.*)$", section(title, text),
                                                     re.MULTILINE)
            for name in re.findall(r"`([^`]+)`", first)}


def keys_of_conf(text=PAGE):
    """Those that the page has, dotted as config_keys has them."""
    found = set()
    for name, rest in rows("conf.json", text).items():
        inner = re.match(r"[^|]*\{([^}]*)\}", rest)
        found |= {name} | {f"{name}.{each}" for each in re.findall(r'"(\w+)"',
                                                                   inner.group(1) if inner else "")}
    return found | {f"limits.{name}" for name in rows("Limits", text)}


def test_the_page_has_every_key_of_conf_json():
    assert len(config_keys.of_conf_file()) > 30
    assert keys_of_conf() == config_keys.of_conf_file()


def test_the_page_has_every_key_of_the_cluster_file():
    assert len(config_keys.of_cluster_file()) > 10
    assert set(rows("The cluster file")) == config_keys.of_cluster_file()


def test_the_page_has_every_option_of_the_agent():
    options = {name.split()[0] for name in rows("Command line")}
    assert options == config_keys.of_agent_command()


def test_the_page_has_every_key_of_the_users_file():
    named = set(re.findall(r'[`"](\w+)[`"]', section("Users")))
    assert config_keys.of_users_file() - named == set()


def test_the_example_of_conf_json_has_every_key():
    named = set(re.findall(r'"(\w+)"\s*:', read("conf.json.example")))
    known = config_keys.of_conf_file() - config_keys.WITHOUT_EFFECT
    assert named == {key.rpartition(".")[2] for key in known}


def test_the_example_of_the_cluster_file_has_every_key():
    named = set(re.findall(r"^[ #]*(\w+):(?:\s|$)", read("cluster.example"), re.MULTILINE))
    assert named == {part for key in config_keys.of_cluster_file() for part in key.split(".")}


@pytest.mark.parametrize("before, after", [("| `users` | path", "| `user` | path"),
                                           ('{"level", "format"}', '{"level"}'),
                                           ("| `burst` |", "| burst |")])
def test_a_key_that_the_page_lacks_is_found(before, after):
    assert before in PAGE
    assert keys_of_conf(PAGE.replace(before, after)) != config_keys.of_conf_file()
