"""Finds what the libraries offer beyond the newest release. The next release would promise it for ever."""

from breaks import Names, owners, renamed, with_current_names
from listing import Listing


def find_additions(released: Listing, current: Listing, names: Names) -> set[str]:
    """New paths, and `PATH: TRAIT` for new implementations. A new type covers its members; a new module does not."""
    known = {name for path, _ in released for name in (path, renamed(path, names))}
    new_paths = {path for path, _ in current} - known
    new_items = {path for path in new_paths if (path, "mod") not in current}
    additions = {path for path in new_paths if new_items.isdisjoint(owners(path))}
    implemented = {
        (renamed(path, names), with_current_names(trait, names))
        for (path, aspect), traits in released.items()
        if aspect == "implements"
        for trait in traits
    }
    for (path, aspect), traits in current.items():
        if aspect == "implements" and path in known:
            additions |= {f"{path}: {trait}" for trait in traits if (path, trait) not in implemented}
    return additions


def parse_additions(text: str) -> set[str]:
    lines = (line.strip() for line in text.splitlines())
    return {line for line in lines if line and not line.startswith("#")}
