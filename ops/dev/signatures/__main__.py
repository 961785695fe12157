"""Records what the released libraries offer, and checks that a build still offers it.

    python3 -B ops/dev/signatures paths DOCS           prints the public paths
    python3 -B ops/dev/signatures record DOCS          prints the signatures
    python3 -B ops/dev/signatures check DOCS FILE...   ends with 1 if a change breaks a program for recorded signatures
    python3 -B ops/dev/signatures additions DOCS FILE LIST
                                                       ends with 1 unless LIST has exactly the additions since FILE

DOCS is a folder with rustdoc's JSON of every crate. `./ops/lint signatures` writes it and runs the checks.
"""

import sys
from pathlib import Path

from additions import find_additions, parse_additions
from breaks import find_breaks
from interface import describe
from listing import format_listing, parse_listing
from workspace import Workspace

LIBRARIES = ["caucus", "merkle", "note", "receipt", "witness", "ledger", "export", "proto", "client"]


def main() -> None:
    match sys.argv[1:]:
        case ["paths", docs]:
            print("\n".join(sorted({path for path, _ in Workspace(Path(docs), LIBRARIES).released})))
        case ["record", docs]:
            print(format_listing(describe(Workspace(Path(docs), LIBRARIES))), end="")
        case ["check", docs, *files] if files:
            check(Workspace(Path(docs), LIBRARIES), files)
        case ["additions", docs, file, listed]:
            check_additions(Workspace(Path(docs), LIBRARIES), Path(file), Path(listed))
        case _:
            sys.exit(__doc__)


def check(workspace: Workspace, files: list[str]) -> None:
    current = describe(workspace)
    has_breaks = False
    for file in files:
        released = parse_listing(Path(file).read_text(encoding="utf-8"))
        if not released:
            sys.exit(f"`{file}` lists no signatures")
        breaks = find_breaks(released, current, workspace.current_name)
        print(f"{file}: {len(released)} lines, {len(breaks)} broken", *breaks, sep="\n  ")
        has_breaks = has_breaks or bool(breaks)
    if has_breaks:
        sys.exit("released programs would no longer compile: see `Change a library` in docs/releases.md")


def check_additions(workspace: Workspace, file: Path, list_file: Path) -> None:
    released = parse_listing(file.read_text(encoding="utf-8"))
    found = find_additions(released, describe(workspace), workspace.current_name)
    listed = parse_additions(list_file.read_text(encoding="utf-8"))
    differences = [f"not listed: {line}" for line in sorted(found - listed)]
    differences += [f"listed, but no addition: {line}" for line in sorted(listed - found)]
    print(f"{list_file}: {len(found)} additions", *differences, sep="\n  ")
    if differences:
        sys.exit(f"make a new item private or `#[doc(hidden)]`; if users need it, list it in {list_file}")


if __name__ == "__main__":
    main()
