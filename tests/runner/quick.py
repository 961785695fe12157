"""Chooses the checks of `./ops/test --quick`, and prints each on a line `KIND NAME`.

    ./ops/test --quick                    checks the files that differ from HEAD, new ones too
    ./ops/test --quick --since REVISION   checks the files that differ from this revision
    ./ops/test --quick NAME...            checks only these parts

A name is one of:

    a crate                  ledger, client, node, ...
    a page                   board, check, desk, feeds, report; `pages` is the code that they share
    the second verifier      verifier
    a file of browser tests  desk-review.test.mjs
    the start of Rust tests  tests::cluster::kills, ledger::lib::, client::client::log::
    a file or a folder       docs, client/src/cli/chair/submit.rs
"""

import os
import re
import subprocess
import sys
from collections.abc import Iterable
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WEB = "client/web/"

# A kind and a name. The kinds are those that ops/test reads.
Check = tuple[str, str]

# All tests of the pages and of the commands take minutes. For these sources, the first matching row names the few that
# run. A page also gets the tests of the pages' logic. A command also gets the unit tests and the recorded output.
BROWSER_TESTS = {
    "src/board": ["board-contests", "seats"],
    "src/check": ["check"],
    "src/desk/chairs": ["desk-chairs"],
    "src/desk/paper": ["desk-paper"],
    "src/desk/printed": ["desk-printed"],
    "src/desk/publish": ["publish-contests", "safeguards"],
    "src/desk": ["desk-contests"],
    "src/feeds": ["results"],
    "src/report": ["chair-contests"],
    "src/worker.ts": ["new-version"],
    "": ["count"],
}
COMMAND_TESTS = {
    "auditor": ["log::statement", "log::verify", "log::archive", "log::monitor"],
    "authority": ["ceremony::contests", "ceremony::sheets", "ceremony::steps", "lists::"],
    "campaign": ["compare::"],
    "chair": ["night::wire", "night::golden"],
    "guided": ["ceremony::setup", "drill::"],
    "headquarters": ["night::acts", "night::registrars"],
    "administrator": ["night::machines", "ceremony::installed"],
    "shared": ["night::acts", "night::wire"],
}

PAGES = ["board", "check", "desk", "feeds", "report"]
WORKSPACE_FILES = {"Cargo.toml", "Cargo.lock", ".cargo/config.toml", ".clippy.toml", ".rustfmt.toml"}
LINTS_BY_SUFFIX = {
    ".js": ["biome"],
    ".md": ["links"],
    ".mjs": ["biome"],
    ".py": ["ruff", "python-types"],
    ".sh": ["shellcheck"],
    ".ts": ["biome"],
    ".tsx": ["biome"],
}
# The languages of ops/dev/lint_files.py, by their first linter.
LANGUAGES = {"biome": "javascript", "ruff": "python", "shellcheck": "shell"}


def main(words: list[str]) -> None:
    os.chdir(ROOT)
    match words:
        case []:
            checks = checks_of_files(changed_files("HEAD"))
        case ["--since", revision]:
            checks = checks_of_files(changed_files(revision))
        case _:
            checks = {check for name in words for check in checks_of_name(name)}
    for kind, name in sorted(checks):
        print(kind, name)


def changed_files(revision: str) -> list[str]:
    if not is_revision(revision):
        sys.exit(f"`{revision}` is not a revision of this repository")
    changed = git("diff", "--name-only", "--no-renames", "-z", revision, "--")
    return changed + git("ls-files", "-z", "--others", "--exclude-standard")


def checks_of_name(name: str) -> set[Check]:
    crate = name.split("::")[0]
    if name in PAGES or name == "pages":
        return checks_of_page(f"src/{name}") | {("lint", "biome")}
    if name == "verifier":
        return checks_of_file("client/verifier/src/index.ts")
    if crate in crates().values():
        return checks_of_crate(crate, [name] if "::" in name else None)
    for path in [name, f"{WEB}test/{name}"]:
        if name and not name.startswith("-") and Path(path).exists():
            return checks_of_files(git("ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", path))
    if is_revision(name):
        return checks_of_files(changed_files(name))
    sys.exit(f"`{name}` is not a part of Tally\n\n" + str(__doc__).split("\n\n", 1)[1].rstrip())


def checks_of_files(paths: Iterable[str]) -> set[Check]:
    return {check for path in paths for check in checks_of_file(path) or [("unchecked", path)]}


def checks_of_file(path: str) -> set[Check]:
    suffix = ".sh" if read(path).startswith("#!/usr/bin/env bash") else Path(path).suffix
    checks = lints_of_file(path, LINTS_BY_SUFFIX.get(suffix, []))
    if path.startswith(".github/"):
        return {("lint", "workflow")}
    if path.startswith("client/verifier/"):
        return checks | {("lint", "verifier-types"), ("step", "verifier")}
    if path.startswith(WEB):
        return checks | checks_of_page(path.removeprefix(WEB))
    if path in WORKSPACE_FILES:
        return {check for crate in crates().values() for check in checks_of_crate(crate)} | {("lint", "dependencies")}
    if path.startswith("tests/runner/") and suffix == ".py":
        return checks | {("step", "quick")}
    folder = next((str(folder) for folder in Path(path).parents if str(folder) in crates()), None)
    if suffix == ".md":
        return checks | {("step", "tidy")}
    if folder is None or suffix == ".sh":
        return checks
    return checks | checks_of_crate(crates()[folder], selectors_of(path))


def lints_of_file(path: str, lints: list[str]) -> set[Check]:
    language = LANGUAGES.get(lints[0]) if lints else None
    if language and Path(path).is_file() and path not in linted_files(language):
        return {("exempt", path)}
    return {("lint", name) for name in lints}


@cache
def linted_files(language: str) -> list[str]:
    command = [sys.executable, "-B", "ops/dev/lint_files.py", language]
    listed = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if listed.returncode != 0:
        sys.exit(listed.returncode)
    return listed.stdout.splitlines()


def checks_of_page(path: str) -> set[Check]:
    if path.endswith(".test.mjs") and Path(WEB, path).exists():
        is_logic = path in read(f"{WEB}package.json")
        return {("step", "rules") if is_logic else ("browser", Path(path).name)}
    names = next(names for start, names in BROWSER_TESTS.items() if path.startswith(start))
    return {("lint", "page-types"), ("step", "rules"), *(("browser", f"{name}.test.mjs") for name in names)}


def checks_of_crate(crate: str, selectors: list[str] | None = None) -> set[Check]:
    """The programs of the crate `tests` start clusters, so they run only if they are named or changed."""
    selectors = selectors or ["tests::lib::" if crate == "tests" else f"{crate}::"]
    return {("crate", crate), *(("rust", selector) for selector in selectors)}


def selectors_of(path: str) -> list[str] | None:
    """The Rust tests for a file, if they are fewer than those of its crate."""
    match Path(path).parts:
        case ("client", "src", "cli", folder, *_) if folder in COMMAND_TESTS:
            return ["client::lib::", *(f"client::client::{name}" for name in ["conversations", *COMMAND_TESTS[folder]])]
        case ("tests", program, module, *_) if program != "fuzz" and Path("tests", program, "main.rs").exists():
            has_tests = module != "main.rs" and re.search(r"#\[(tokio::)?test", read(path))
            return [f"tests::{program}::{Path(module).stem}::" if has_tests else f"tests::{program}::"]
    return None


def crates() -> dict[str, str]:
    """The workspace's crates by their folders. Each has the name of its folder."""
    listed = read("Cargo.toml").split("members = [", 1)[1].split("\n]", 1)[0]
    patterns = re.findall(r'^ *"([^"]+)"', listed, re.MULTILINE)
    return {str(folder.relative_to(ROOT)): folder.name for pattern in patterns for folder in ROOT.glob(pattern)}


def read(path: str) -> str:
    """A deleted file is empty."""
    return Path(path).read_text(errors="replace") if Path(path).is_file() else ""


def is_revision(name: str) -> bool:
    command = ["git", "rev-parse", "--verify", "--quiet", "--end-of-options", f"{name}^{{commit}}"]
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def git(*arguments: str) -> list[str]:
    printed = subprocess.run(["git", *arguments], stdout=subprocess.PIPE, check=True).stdout
    return os.fsdecode(printed).split("\0")[:-1]


if __name__ == "__main__":
    main(sys.argv[1:])
