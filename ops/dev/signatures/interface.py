"""Lists everything in the released libraries that a program can depend on. `breaks.py` says how each aspect may change.

mod, use, fn, const, static, type   the item and its signature
struct, enum, union, trait          the item and its generic parameters
same                                the main path of a type that has several
variant, field                      a member, with its form or type
variants, fields                    all members, if a program can name them all in a match or a literal
requires                            the items that an implementation of a trait must have
implements                          the implementations of traits
allows                              calls in constants, or trait objects
"""

import re
from collections import defaultdict
from dataclasses import replace

from listing import Listing
from notation import Notation, variant_of, with_plain_lifetimes
from workspace import TYPE_KINDS, Item, Json, Workspace

# The code from `.proto` files follows the wire, which may gain fields, values, alternatives and methods.
GENERATED = "proto::generated::"

# The generator derives these only while every field of a message has them.
DERIVED_FROM_FIELDS = {"Copy", "Eq", "Hash"}

AUTO_TRAITS = {"Send", "Sync", "Unpin"}

# Derives also implement traits that programs cannot name.
UNSTABLE_TRAITS = {"marker::StructuralPartialEq", "clone::TrivialClone"}


def describe(workspace: Workspace) -> Listing:
    interface = Interface(workspace)
    for path, item in workspace.released:
        interface.add_path(path, item)
    for crate in {item.crate for item in workspace.released_types}:
        for item in (Item(crate, number) for number, it in crate.index.items() if it["crate_id"] == 0):
            if item.kind == "impl" and item.inner["blanket_impl"] is None and not item.inner["is_negative"]:
                interface.add_implementation(item)
    return dict(interface.listing)


class Interface:
    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        self.listing: Listing = defaultdict(set)
        self.type_paths = set(workspace.released_types.values())

    def add(self, path: str, aspect: str, *values: str) -> None:
        self.listing[path, aspect].update(value.strip() for value in values if value.strip())

    def add_path(self, path: str, item: Item) -> None:
        notation = Notation(self.workspace, item.crate)
        if item.kind == "module":
            self.add(path, "mod")
        elif item.kind == "use":
            self.add(path, "use", item.inner["source"])
        elif item.kind not in TYPE_KINDS:
            self.add_member(path, item, notation)
        elif path != self.workspace.name_of(item):
            self.add(path, "same", self.workspace.name_of(item))
        else:
            self.add_type(path, item, notation.within(item.inner["generics"], number_lifetimes=True))

    def add_member(self, path: str, item: Item, notation: Notation, owner: str = "") -> None:
        """`owner` tells apart the `impl` blocks of a generic type."""
        inner = item.inner
        if item.kind == "function":
            notation = notation.within(inner["generics"])
            self.add(path, "fn", with_plain_lifetimes(notation.function(inner) + owner + notation.where()))
            if inner["header"]["is_const"]:
                self.add(path, "allows", "const")
        elif item.kind in {"constant", "assoc_const", "static"}:
            text = notation.type(inner["type"]).replace("&'static ", "&") + owner
            self.add(path, "static" if item.kind == "static" else "const", with_plain_lifetimes(text))
        elif item.kind in {"type_alias", "assoc_type"}:
            notation = notation.within(inner["generics"], number_lifetimes=True)
            meaning = notation.type(inner["type"]) if inner["type"] else notation.bounds(inner["bounds"])
            self.add(path, "type", f"{notation.declaration(inner['generics'])} {meaning}")
        else:
            self.add(path, item.kind)

    def add_type(self, path: str, item: Item, notation: Notation) -> None:
        inner, can_grow = item.inner, item.definition.startswith(GENERATED)
        supertraits = f": {notation.bounds(inner['bounds'])}" if inner.get("bounds") else ""
        self.add(path, item.kind, notation.declaration(inner["generics"]) + supertraits + notation.where())
        notation = replace(notation, clauses=frozenset(), self_type="" if inner["generics"]["params"] else path)
        if item.kind == "struct":
            self.add_fields(path, item, notation, can_grow)
        elif item.kind == "enum":
            self.add_variants(path, item, notation, can_grow)
        elif item.kind == "trait":
            self.add_trait_items(path, item, notation, can_grow)

    def add_fields(self, path: str, item: Item, notation: Notation, can_grow: bool) -> None:
        numbers, has_private, form = fields_of(item.inner["kind"])
        fields = item.crate.items(numbers)
        for field in fields:
            self.add(f"{path}.{field.name}", "field", notation.type(field.inner))
        if not (has_private or can_grow or is_non_exhaustive(item)):
            self.add(path, "fields", *([field.name for field in fields] or [form]))

    def add_variants(self, path: str, item: Item, notation: Notation, can_grow: bool) -> None:
        variants = item.crate.items(item.inner["variants"])
        for variant in variants:
            discriminant = variant.inner["discriminant"]
            self.add(f"{path}::{variant.name}", "variant", f"= {discriminant['value']}" if discriminant else "")
            self.add_fields(f"{path}::{variant.name}", variant, notation, can_grow=False)
        if not (can_grow or is_non_exhaustive(item)):
            hidden = "(hidden)" if item.inner["has_stripped_variants"] else ""
            self.add(path, "variants", hidden, *(variant.name for variant in variants))

    def add_trait_items(self, path: str, item: Item, notation: Notation, can_grow: bool) -> None:
        members = item.crate.items(item.inner["items"])
        for member in members:
            self.add_member(f"{path}::{member.name}", member, notation)
        if item.inner["is_dyn_compatible"]:
            self.add(path, "allows", "dyn")
        if not can_grow:
            self.add(path, "requires", *(member.name for member in members if is_required(member)))

    def add_implementation(self, block: Item) -> None:
        inner, released = block.inner, self.workspace.released_types
        target = self.workspace.find(block.crate, inner["for"].get("resolved_path", {}).get("id"))
        target = target and self.workspace.without_alias(target)
        trait = inner["trait"] and self.workspace.find(block.crate, inner["trait"]["id"])
        if any(item and item not in released and item.kind != "type_alias" for item in (target, trait)):
            return
        notation = Notation(self.workspace, block.crate).within(inner["generics"])
        self_type = notation.type(inner["for"])
        notation = replace(notation, self_type=self_type)
        if inner["trait"]:
            self.add_trait_implementation(block, target, notation)
        elif target in released:
            owner = f" in {self_type}" if self_type != released[target] else ""
            for member in block.crate.items(inner["items"]):
                self.add_member(f"{released[target]}::{member.name}", member, notation, owner)

    def add_trait_implementation(self, block: Item, target: Item | None, notation: Notation) -> None:
        inner = block.inner
        text = notation.path(inner["trait"])
        is_generated = target is not None and target.definition.startswith(GENERATED)
        if text in UNSTABLE_TRAITS or (is_generated and text in DERIVED_FROM_FIELDS):
            return
        # `impl From<Ours> for String` is listed under `Ours`.
        paths = re.findall(r"\w+(?:::\w+)+", f"{notation.self_type} {text}")
        path = next((path for path in paths if path in self.type_paths), None)
        if path is None or (inner["is_synthetic"] and text not in AUTO_TRAITS):
            return
        if not inner["is_synthetic"]:
            types = [it for it in block.crate.items(inner["items"]) if it.kind == "assoc_type"]
            text += "".join(sorted(f" {{{it.name} = {notation.type(it.inner['type'])}}}" for it in types))
            text += ("" if notation.self_type == path else f" for {notation.self_type}") + notation.where()
        self.add(path, "implements", with_plain_lifetimes(text))


def fields_of(kind: Json | str) -> tuple[list[int | None], bool, str]:
    """The fields of a struct or variant, whether some are private, and how it is written without any."""
    if isinstance(kind, str):
        return [], False, ""
    if "tuple" in kind:
        return kind["tuple"], None in kind["tuple"], "()"
    named = variant_of(kind)[1]
    return named["fields"], named["has_stripped_fields"], "{}"


def is_non_exhaustive(item: Item) -> bool:
    return "non_exhaustive" in item.json["attrs"]


def is_required(member: Item) -> bool:
    return not member.inner[{"function": "has_body", "assoc_const": "value", "assoc_type": "type"}[member.kind]]
