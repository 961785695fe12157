"""Compares the signatures of a release with the current ones, and names each change that can break a program."""

import re
from collections.abc import Callable

from listing import SEPARATOR, Listing

# Gives the current main path of a type, or None if the path leads to no type.
Names = Callable[[str], str | None]

PATH = re.compile(r"\w+(?:::\w+)+")

# The aspects that list members. A program breaks if one is added.
CLOSED = {"variants": "new variant", "fields": "new field", "requires": "new required item"}

# The aspects that list abilities. A program breaks if one is lost.
OPEN = {"implements": "no longer implements", "allows": "no longer allows"}


def find_breaks(released: Listing, current: Listing, names: Names) -> list[str]:
    """Types are compared under their current names, so a type may move or be renamed if its old path stays."""
    breaks, removed = [], set()
    for (path, aspect), values in released.items():
        before = {with_current_names(value, names) for value in values}
        if aspect == "same":
            now = {name} if (name := names(path)) else None
        else:
            now = current.get((renamed(path, names), aspect))
        if now is None and aspect not in CLOSED | OPEN:
            removed.add(path)
        elif change := describe_change(aspect, before, now):
            breaks.append((path, change))
    breaks = [(path, change) for path, change in breaks if path not in removed]
    breaks += [(path, "removed") for path in removed]
    return [f"{path}: {change}" for path, change in sorted(breaks) if removed.isdisjoint(owners(path))]


def describe_change(aspect: str, before: set[str], now: set[str] | None) -> str | None:
    if aspect in OPEN:
        lost = before - (now or set())
        return f"{OPEN[aspect]} {quoted(lost)}" if lost else None
    if now is None:
        return f"a program can no longer name all {aspect}"
    if aspect in CLOSED and now - before:
        return f"{CLOSED[aspect]} {quoted(now - before)}"
    if aspect in CLOSED:
        # A removed member has its own line. `()` and `{}` stand for none.
        return "lost its brackets" if not now and before & {"()", "{}"} else None
    is_kept = before <= now if before else not now
    return None if is_kept else f"was {quoted(before)}, is {quoted(now)}"


def with_current_names(text: str, names: Names) -> str:
    return PATH.sub(lambda found: names(found[0]) or found[0], text)


def renamed(path: str, names: Names) -> str:
    """The path of a type or of its member, with the type's current name."""
    for start in [path, *owners(path)]:
        if name := names(start):
            return name + path.removeprefix(start)
    return path


def owners(path: str) -> list[str]:
    """`a::B.c` has the owners `a` and `a::B`."""
    return [path[: found.start()] for found in re.finditer(r"::|\.", path)]


def quoted(values: set[str]) -> str:
    return f"`{SEPARATOR.join(sorted(values))}`"
