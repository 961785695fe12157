"""Reads rustdoc's JSON of the workspace's crates, and follows re-exports and aliases from one crate to another."""

import json
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

Json = dict[str, Any]

TYPE_KINDS = {"struct", "enum", "union", "trait"}


class Crate:
    def __init__(self, file: Path) -> None:
        document = json.loads(file.read_bytes())
        self.index: Json = document["index"]
        self.summaries: Json = document["paths"]
        self.root = Item(self, str(document["root"]))
        own = ((number, it) for number, it in self.summaries.items() if it["crate_id"] == 0 and number in self.index)
        self.by_definition = {(it["kind"], *it["path"]): Item(self, number) for number, it in own}

    def items(self, numbers: list[int | None]) -> list["Item"]:
        """Leaves out private items."""
        return [Item(self, str(number)) for number in numbers if str(number) in self.index]


@dataclass(frozen=True)
class Item:
    crate: Crate
    number: str

    @property
    def json(self) -> Json:
        return self.crate.index[self.number]

    @property
    def name(self) -> str:
        return self.json["name"]

    @property
    def kind(self) -> str:
        return next(iter(self.json["inner"]))

    @property
    def inner(self) -> Json:
        return self.json["inner"][self.kind]

    @property
    def definition(self) -> str:
        """The path where it is defined, which may have private modules."""
        return "::".join(self.crate.summaries[self.number]["path"])


class Workspace:
    """A crate is read when it is first needed."""

    def __init__(self, folder: Path, libraries: list[str]) -> None:
        self.files = {file.stem: file for file in folder.glob("*.json")}
        self.libraries = libraries
        self.crates: dict[str, Crate] = {}
        self.types: dict[str, dict[str, Item]] = {}
        for name in libraries:
            if name not in self.files:
                sys.exit(f"`{folder}` lacks the documentation of `{name}`")

    @cached_property
    def released(self) -> list[tuple[str, Item]]:
        """Every public path of the released libraries, with its item."""
        return [entry for name in self.libraries for entry in self.walk(name, [self.crate(name).root])]

    @cached_property
    def released_types(self) -> dict[Item, str]:
        """The main path of each released type and trait: the shortest in the first library that has one."""
        names: dict[Item, str] = {}
        for library in self.libraries:
            for path, item in self.types_of(library).items():
                names.setdefault(item, path)
        return names

    def name_of(self, item: Item) -> str:
        if item in self.released_types:
            return self.released_types[item]
        public = self.types_of(item.crate.root.name).items()
        return next((path for path, other in public if other == item), item.definition)

    def current_name(self, path: str) -> str | None:
        """The main path of the type or trait that a public path leads to."""
        crate = path.partition("::")[0]
        item = self.types_of(crate).get(path) if crate in self.files else None
        return self.name_of(item) if item else None

    def find(self, crate: Crate, number: int | None) -> Item | None:
        """The item that a crate refers to by this number, unless it is from outside the workspace."""
        if crate.index.get(str(number), {}).get("crate_id") == 0:
            return Item(crate, str(number))
        summary = crate.summaries.get(str(number))
        if summary is None or summary["path"][0] not in self.files:
            return None
        return self.crate(summary["path"][0]).by_definition.get((summary["kind"], *summary["path"]))

    def crate(self, name: str) -> Crate:
        if name not in self.crates:
            self.crates[name] = Crate(self.files[name])
        return self.crates[name]

    def types_of(self, crate: str) -> dict[str, Item]:
        """A crate's public types and traits by path. Aliases come last, and otherwise short paths first."""
        if crate not in self.types:
            found = [entry for entry in self.walk(crate, [self.crate(crate).root]) if entry[1].kind in TYPE_KINDS]
            found.sort(key=lambda it: (not it[0].endswith(f"::{it[1].name}"), it[0].count("::"), it[0]))
            self.types[crate] = dict(found)
        return self.types[crate]

    def walk(self, prefix: str, modules: list[Item]) -> Iterator[tuple[str, Item]]:
        for name, item in self.members(modules[-1], set()):
            yield f"{prefix}::{name}", self.without_alias(item)
            if item.kind == "module" and item not in modules:
                yield from self.walk(f"{prefix}::{name}", [*modules, item])

    def members(self, module: Item, seen: set[Item]) -> list[tuple[str, Item]]:
        """A re-export from outside the workspace stays an item of the kind `use`."""
        named, globbed = [], []
        for item in module.crate.items(module.inner["variants" if module.kind == "enum" else "items"]):
            if item.kind != "use":
                named.append((item.name, item))
                continue
            target = self.find(item.crate, item.inner["id"])
            if target is None or not item.inner["is_glob"]:
                named.append((item.inner["name"], target or item))
            elif target not in seen:
                globbed += self.members(target, seen | {module})
        taken = {(name, namespace(item)) for name, item in named}
        return named + [(name, item) for name, item in globbed if (name, namespace(item)) not in taken]

    def without_alias(self, item: Item) -> Item:
        """An alias such as `type Old<T> = New<T>` is another path of the same type."""
        if item.kind != "type_alias" or "resolved_path" not in item.inner["type"]:
            return item
        path = item.inner["type"]["resolved_path"]
        arguments = path["args"]["angle_bracketed"]["args"] if path["args"] else []
        passed = [it.get("lifetime") or it.get("type", {}).get("generic") for it in arguments]
        target = self.find(item.crate, path["id"])
        is_renaming = passed == [parameter["name"] for parameter in item.inner["generics"]["params"]]
        return self.without_alias(target) if target and is_renaming else item


def namespace(item: Item) -> str:
    return "value" if item.kind in {"function", "constant", "static"} else "type"
