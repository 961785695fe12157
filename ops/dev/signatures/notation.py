"""Writes types and signatures so that two spellings of the same one give the same text.

Aliases are expanded, types get their main path, generic parameters are numbered, and all bounds follow `where`.
"""

import re
import sys
from collections import Counter
from dataclasses import dataclass, field, replace

from workspace import Crate, Json, Workspace

STANDARD_CRATES = {"std", "core", "alloc"}

# Other names of the standard library get their module, as in `fmt::Error` and `io::Error`.
PRELUDE = re.compile(
    "Box|Option|Result|String|Vec|Clone|Copy|Debug|Default|Display|Hash|(Partial)?(Eq|Ord)|Send|Sync|Sized|Unpin"
    "|(Try)?(From|Into)|AsRef|(Into)?Iterator|Fn(Mut|Once)?"
)


@dataclass(frozen=True)
class Notation:
    """The notation inside one item."""

    workspace: Workspace
    crate: Crate
    # The text for each generic parameter in scope.
    parameters: dict[str, str] = field(default_factory=dict)
    # The `where` clauses of the items around it.
    clauses: frozenset[str] = frozenset()
    self_type: str = ""

    def within(self, generics: Json, *, number_lifetimes: bool = False) -> "Notation":
        parameters = dict(self.parameters)
        for parameter in declared(generics):
            letter = "'" if "lifetime" in parameter["kind"] else "T"
            if letter == "T" or number_lifetimes:
                earlier = sum(text.startswith(letter) for text in parameters.values())
                parameters[parameter["name"]] = f"{letter}{earlier + 1}"
        inner = replace(self, parameters=parameters)
        return replace(inner, clauses=self.clauses | inner.clauses_of(generics))

    def clauses_of(self, generics: Json) -> set[str]:
        clauses = set()
        for parameter in declared(generics):
            kind, details = variant_of(parameter["kind"])
            name = self.parameter(parameter["name"])
            clauses |= {f"{name}: {self.bound(bound)}" for bound in details.get("bounds", [])}
            clauses |= {f"{name}: {self.parameter(other)}" for other in details.get("outlives", [])}
            if kind == "const":
                clauses.add(f"const {name}: {self.type(details['type'])}")
        for predicate in generics["where_predicates"]:
            kind, details = variant_of(predicate)
            if kind == "bound_predicate":
                clauses |= {f"{self.type(details['type'])}: {self.bound(bound)}" for bound in details["bounds"]}
            else:
                clauses |= {
                    f"{self.parameter(details['lifetime'])}: {self.parameter(it)}" for it in details["outlives"]
                }
        return clauses

    def where(self) -> str:
        return f" where {', '.join(sorted(self.clauses))}" if self.clauses else ""

    def declaration(self, generics: Json) -> str:
        """The parameters that a caller may name, with their defaults."""
        texts = []
        for parameter in declared(generics):
            if parameter["name"] in self.parameters:
                default = variant_of(parameter["kind"])[1].get("default")
                default = self.type(default) if isinstance(default, dict) else default
                texts.append(self.parameter(parameter["name"]) + (f" = {default}" if default else ""))
        return angled(texts)

    def function(self, function: Json) -> str:
        words = [word for word in ("async", "unsafe") if function["header"][f"is_{word}"]]
        signature = function["sig"]
        inputs = [("self: " if name == "self" else "") + self.type(it) for name, it in signature["inputs"]]
        generics = self.declaration(function["generics"]) if "generics" in function else ""
        return " ".join([*words, f"{generics}({', '.join(inputs)}){self.output(signature['output'])}"])

    def output(self, output: Json | None) -> str:
        text = self.type(output) if output else "()"
        return "" if text == "()" else f" -> {text}"

    def type(self, json: Json) -> str:
        kind, it = variant_of(json)
        match kind:
            case "resolved_path":
                text = self.path(it)
                return "Self" if text == self.self_type else text
            case "generic" | "primitive":
                return self.parameter(str(json[kind]))
            case "borrowed_ref":
                lifetime = f"{self.parameter(it['lifetime'])} " if it["lifetime"] else ""
                return f"&{lifetime}{'mut ' if it['is_mutable'] else ''}{self.type(it['type'])}"
            case "raw_pointer":
                return f"*{'mut' if it['is_mutable'] else 'const'} {self.type(it['type'])}"
            case "tuple":
                return f"({', '.join(map(self.type, json[kind]))}{',' if len(it) == 1 else ''})"
            case "slice":
                return f"[{self.type(it)}]"
            case "array":
                return f"[{self.type(it['type'])}; {self.parameter(it['len'])}]"
            case "impl_trait":
                return f"impl {self.bounds(json[kind])}"
            case "dyn_trait":
                lifetimes = [self.parameter(it["lifetime"])] if it["lifetime"] else []
                return "dyn " + " + ".join(sorted(self.path(one["trait"]) for one in it["traits"]) + lifetimes)
            case "function_pointer":
                return f"fn{self.function(it)}"
            case "qualified_path":
                return f"<{self.type(it['self_type'])}>::{it['name']}{angled(self.arguments(it['args']))}"
        sys.exit(f"rustdoc wrote a type of the unknown kind `{kind}`: add it to {__file__}")

    def path(self, path: Json) -> str:
        item = self.workspace.find(self.crate, path["id"])
        if item and item.kind == "type_alias":
            return self.expand(item.crate, item.inner, self.arguments(path["args"]))
        name = self.workspace.name_of(item) if item else self.foreign_name(path["id"])
        if call := (path["args"] or {}).get("parenthesized"):
            return f"{name}({', '.join(map(self.type, call['inputs']))}){self.output(call['output'])}"
        return name + angled(self.arguments(path["args"]))

    def expand(self, crate: Crate, alias: Json, arguments: list[str]) -> str:
        inner = Notation(self.workspace, crate, self_type=self.self_type)
        lifetimes = [it for it in arguments if it.startswith("'")]
        others = [it for it in arguments if not it.startswith("'")]
        for parameter in declared(alias["generics"]):
            kind, details = variant_of(parameter["kind"])
            if kind == "lifetime":
                text = lifetimes.pop(0) if lifetimes else "'_"
            elif others:
                text = others.pop(0)
            else:
                text = inner.type(details["default"]) if kind == "type" else details["default"]
            inner.parameters[parameter["name"]] = text
        return inner.type(alias["type"])

    def foreign_name(self, number: int) -> str:
        """Leaves out inner modules, because their owners may move an item between them."""
        crate, *modules, name = self.crate.summaries[str(number)]["path"]
        if crate not in STANDARD_CRATES:
            return f"{crate}::{name}"
        is_result_alias = name == "Result" and modules != ["result"]
        return name if PRELUDE.fullmatch(name) and not is_result_alias else f"{modules[0]}::{name}"

    def arguments(self, json: Json | None) -> list[str]:
        if not json:
            return []
        texts = [self.term(argument) for argument in json["angle_bracketed"]["args"]]
        for constraint in json["angle_bracketed"]["constraints"]:
            binding = constraint["binding"]
            if "equality" in binding:
                texts.append(f"{constraint['name']} = {self.term(binding['equality'])}")
            else:
                texts.append(f"{constraint['name']}: {self.bounds(binding['constraint'])}")
        return texts

    def term(self, json: Json) -> str:
        kind, it = variant_of(json)
        if kind == "type":
            return self.type(it)
        return self.parameter(it["value"] or it["expr"] if kind in {"const", "constant"} else json[kind])

    def bounds(self, bounds: list[Json]) -> str:
        return " + ".join(sorted(map(self.bound, bounds)))

    def bound(self, json: Json) -> str:
        kind, it = variant_of(json)
        if kind == "trait_bound":
            return ("?" if it["modifier"] == "maybe" else "") + self.path(it["trait"])
        if kind == "use":
            return f"use<{', '.join(map(self.term, json[kind]))}>"
        return self.parameter(json[kind])

    def parameter(self, name: str) -> str:
        return self.parameters.get(name, name)


def with_plain_lifetimes(signature: str) -> str:
    """Elides the lifetimes that occur once, and names the others by their order."""
    lifetime = re.compile(r"'(?!static\b)[a-z]\w*")
    counts = Counter(lifetime.findall(signature))
    repeated = [name for name, count in counts.items() if count > 1]
    names = {name: f"'{chr(ord('a') + index)}" for index, name in enumerate(repeated)}
    return lifetime.sub(lambda found: names.get(found[0], "'_"), signature).replace("&'_ ", "&")


def declared(generics: Json) -> list[Json]:
    """Leaves out the parameters that stand for an `impl Trait`."""
    return [it for it in generics["params"] if not it["kind"].get("type", {}).get("is_synthetic")]


def variant_of(json: Json) -> tuple[str, Json]:
    return next(iter(json.items()))


def angled(texts: list[str]) -> str:
    return f"<{', '.join(texts)}>" if texts else ""
