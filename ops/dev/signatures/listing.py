"""The text form of a release's signatures. Each line has a path, one aspect of its item, and the aspect's values.

caucus::Kind variants: Precinct | Satellite
caucus::Unit.name field: String
caucus::Unit::parse_line fn: (&str) -> Result<Self, caucus::RosterError>
"""

Listing = dict[tuple[str, str], set[str]]

SEPARATOR = " | "


def format_listing(listing: Listing) -> str:
    lines = (f"{path} {aspect}: {SEPARATOR.join(sorted(values))}" for (path, aspect), values in listing.items())
    return "".join(sorted(line.rstrip() + "\n" for line in lines))


def parse_listing(text: str) -> Listing:
    listing: Listing = {}
    for line in text.splitlines():
        path, rest = line.split(" ", 1)
        aspect, values = rest.split(":", 1)
        listing[path, aspect] = set(values.strip().split(SEPARATOR)) - {""}
    return listing
