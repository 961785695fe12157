"""Tests the check of the libraries' signatures on small crates. `./ops/lint signatures` runs it."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
OTHER_LIBRARIES = ["caucus", "note", "receipt", "witness", "ledger", "export", "proto", "client"]

# Each case is a module: its name, its released text, the replacement in that text, and the lines that the check prints.
BREAKS = [
    ("field", "pub struct S { pub a: u8 }", ("u8", "u8, pub b: u8"), "S: new field `b`"),
    ("private", "pub struct S { pub a: u8 }", ("u8", "u8, b: u8"), "S: a program can no longer name all fields"),
    ("tuple", "pub struct S(pub u8);", ("u8", "u8, pub u8"), "S: new field `1`"),
    ("unit", "pub struct S;", (";", " {}"), "S: new field `{}`"),
    ("brackets", "pub struct S();", ("()", ""), "S: lost its brackets"),
    ("field_type", "pub struct S { pub a: u8, b: u8 }", ("a: u8", "a: u16"), "S.a: was `u8`, is `u16`"),
    ("field_gone", "pub struct S { pub a: u8, b: u8 }", ("pub a", "a"), "S.a: removed"),
    ("variant", "pub enum E { A }", ("A", "A, B"), "E: new variant `B`"),
    ("hidden", "pub enum E { A }", ("A", "A, #[doc(hidden)] B"), "E: new variant `(hidden)`"),
    ("opened", "pub enum E { A }", ("pub", "#[non_exhaustive] pub"), "E: a program can no longer name all variants"),
    ("variant_gone", "#[non_exhaustive] pub enum E { A, B }", (", B", ""), "E::B: removed"),
    ("variant_field", "pub enum E { A { a: u8 } }", ("u8", "u8, b: u8"), "E::A: new field `b`"),
    ("variant_type", "pub enum E { A(u8) }", ("u8", "i8"), "E::A.0: was `u8`, is `i8`"),
    (
        "from_macro",
        "macro_rules! m { ($($v:ident)*) => { pub enum E { $($v),* } } } m!(A);",
        ("(A)", "(A B)"),
        "E: new variant `B`",
    ),
    ("argument", "pub fn f(_: u8) {}", ("u8", "u8, _: u8"), "f: was `(u8)`, is `(u8, u8)`"),
    ("result", "pub fn f() -> Vec<u8> { vec![] }", ("u8", "i8"), "f: was `() -> Vec<u8>`, is `() -> Vec<i8>`"),
    ("awaited", "pub fn f() {}", ("fn", "async fn"), "f: was `()`, is `async ()`"),
    ("not_const", "pub const fn f() {}", ("const ", ""), "f: no longer allows `const`"),
    ("bound", "pub fn f<T>(_: T) {}", ("<T>", "<T: Copy>"), "f: was `<T1>(T1)`, is `<T1>(T1) where T1: Copy`"),
    ("lifetime", "pub fn f(_: &str) {}", ("&", "&'static "), "f: was `(&str)`, is `(&'static str)`"),
    (
        "receiver",
        "pub struct S; impl S { pub fn f(&self) {} }",
        ("&", "&mut "),
        "S::f: was `(self: &Self)`, is `(self: &mut Self)`",
    ),
    ("behind_alias", "type A = u8; pub fn f(_: A) {}", ("u8", "i8"), "f: was `(u8)`, is `(i8)`"),
    ("constant", "pub const C: [u8; 1] = [0; 1];", ("1", "2"), "C: was `[u8; 1]`, is `[u8; 2]`"),
    ("gone", "pub struct S { pub a: u8 } impl S { pub fn f() {} }", ("pub struct", "struct"), "S: removed"),
    ("method_gone", "pub struct S; impl S { pub fn f() {} }", ("pub fn", "fn"), "S::f: removed"),
    ("path_gone", "pub struct S; pub type Z = S;", ("pub type", "type"), "Z: removed"),
    (
        "split",
        "pub struct S; pub type Z = S;",
        ("type Z = S", "struct Z"),
        "Z: was `caucus::split::S`, is `caucus::split::Z`",
    ),
    ("required", "pub trait T { fn a(&self); }", (";", "; fn b(&self);"), "T: new required item `b`"),
    ("no_default", "pub trait T { fn a(&self) {} }", (" {}", ";"), "T: new required item `a`"),
    ("supertrait", "pub trait T: Send {}", ("Send", "Send + Sync"), "T: was `: Send`, is `: Send + Sync`"),
    ("not_dyn", "pub trait T {}", ("{}", "{ fn a() {} }"), "T: no longer allows `dyn`"),
    ("derive", "#[derive(Clone, Debug)] pub struct S;", ("Clone, ", ""), "S: no longer implements `Clone`"),
    ("auto", "pub struct S(Box<u8>);", ("Box", "std::rc::Rc"), "S: no longer implements `Send | Sync`"),
    (
        "for_foreign",
        "pub struct S; impl From<S> for u8 { fn from(_: S) -> u8 { 0 } }",
        ("u8", "i8"),
        "S: no longer implements `From<caucus::for_foreign::S> for u8`",
    ),
    (
        "associated",
        "pub struct S; impl Iterator for S { type Item = u8; fn next(&mut self) -> Option<u8> { None } }",
        ("u8", "i8"),
        "S: no longer implements `Iterator {Item = u8}`",
    ),
]

# The same without lines.
COMPATIBLE = [
    ("item", "pub struct S;", (";", "; pub enum E { A } pub fn f() {} impl S { pub fn g() {} }")),
    ("field", "pub struct S { pub a: u8, b: u8 }", ("b: u8", "pub b: u8, c: u8")),
    ("open_struct", "#[non_exhaustive] pub struct S { pub a: u8 }", ("u8", "u8, pub b: u8")),
    ("open_enum", "#[non_exhaustive] pub enum E { A }", ("A", "A, B")),
    ("provided", "pub trait T { fn a(&self); }", (";", " {} fn b(&self) {}")),
    ("associated", "pub trait T { type A; }", (";", "; fn a(&self) {}")),
    ("derive", "#[derive(Debug)] pub struct S;", ("Debug", "Debug, Clone")),
    ("made_const", "pub fn f() {}", ("fn", "const fn")),
    ("value", "pub const C: u8 = 1;", ("1", "2")),
    ("names", "pub fn f<'x, X>(x: &'x X, _: &u8) -> &'x X { x }", ("x", "y")),
    ("parameter", "pub struct S<X>(pub X); impl<X: Copy> S<X> { pub fn f(_: X) {} }", ("X", "Y")),
    ("clause", "pub fn f<T: Copy>(_: T) {}", (": Copy>(_: T)", ">(_: T) where T: Copy")),
    ("elided", "pub fn f<'a>(_: &'a u8) {}", ("<'a>(_: &'a ", "(_: &")),
    ("own_name", "pub struct S; impl S { pub fn f(_: S) {} }", ("_: S", "_: Self")),
    ("alias", "pub type A<T> = Option<T>; pub fn f(_: Option<u8>) {}", ("Option<u8>", "A<u8>")),
    (
        "renamed",
        "pub fn f(_: Old) {} impl Old { pub fn g() {} } pub struct Old { pub a: u8 }",
        ("pub struct Old", "#[deprecated] pub type Old = New; pub struct New"),
    ),
    ("moved", "pub fn f(_: S) {} pub struct S;", ("pub struct S;", "pub use m::*; mod m { pub struct S; }")),
]

GENERATED = """
    pub use generated::v1;
    pub struct Written { pub a: u8 }
    mod generated { pub mod v1 {
        #[derive(Clone, Copy)] pub struct Message { pub a: u8 }
        pub enum Oneof { A(u32) }
        pub trait Service { fn a(&self); }
    } }
"""


class Signatures(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.document("merkle", "")
        for name in OTHER_LIBRARIES:
            (self.folder / f"{name}.json").write_bytes((self.folder / "merkle.json").read_bytes())

    def test_check_names_each_kind_of_break(self):
        found = self.breaks_between("caucus", released(BREAKS), changed(BREAKS))
        self.assertCountEqual(found, [f"caucus::{name}::{line}" for name, _, _, line in BREAKS])

    def test_check_accepts_compatible_changes(self):
        self.assertEqual(self.breaks_between("caucus", released(COMPATIBLE), changed(COMPATIBLE)), [])

    def test_check_lets_only_generated_code_grow(self):
        grown = GENERATED.replace("a: u8", "a: u8, pub b: String").replace(", Copy", "")
        grown = grown.replace("A(u32)", "A(u64), B(u32)").replace("(&self);", "(&self); fn b(&self);")
        found = self.breaks_between("proto", GENERATED, grown)
        self.assertEqual(found, ["proto::Written: new field `b`", "proto::v1::Oneof::A.0: was `u32`, is `u64`"])

    def test_check_follows_what_client_reexports_and_nothing_else(self):
        inner = "pub mod shown { pub enum E { A } } pub mod other { pub enum F { A } } pub enum G { A }"
        client = "pub use inner::{shown, G as Renamed}; pub enum Moved { Z }"
        self.compile("inner", inner)
        self.document("client", client)
        self.record()
        self.compile("inner", inner.replace("A", "A, B") + " pub enum Moved { Z }")
        self.document("client", client.replace("pub enum Moved { Z }", "pub use inner::Moved;"))
        self.assertEqual(self.check(), ["client::Renamed: new variant `B`", "client::shown::E: new variant `B`"])

    def test_check_fails_without_documentation_or_recorded_lines(self):
        (self.folder / "released.txt").write_text("")
        self.assertIn("lists no signatures", self.run_tool("check", "released.txt").stderr)
        (self.folder / "ledger.json").unlink()
        self.assertIn("lacks the documentation of `ledger`", self.run_tool("check", "released.txt").stderr)

    def test_additions_names_each_new_item_once(self):
        before = "pub struct S { b: u8 } #[non_exhaustive] pub enum E { A }"
        after = """
            #[derive(Clone)] pub struct S { pub a: u8, b: u8 } #[non_exhaustive] pub enum E { A, B { c: u8 } }
            impl S { pub fn f() {} #[doc(hidden)] pub fn internal() {} }
            pub mod m { #[derive(Clone)] pub struct T { pub a: u8 } }
        """
        self.breaks_between("caucus", before, after)
        expected = [f"caucus::{name}" for name in ["E::B", "S.a", "S: Clone", "S::f", "m", "m::T"]]
        self.assertEqual(self.additions([]), [f"not listed: {line}" for line in expected])
        self.assertEqual(self.additions(["# A comment.", *expected]), [])
        self.assertEqual(self.additions([*expected, "caucus::S"]), ["listed, but no addition: caucus::S"])

    def test_additions_follows_a_reexported_module(self):
        self.compile("inner", "pub mod shown {}")
        self.document("client", "pub use inner::shown;")
        self.record()
        self.compile("inner", "pub mod shown { pub fn helper() {} } pub fn other() {}")
        self.document("client", "pub use inner::shown;")
        self.assertEqual(self.additions([]), ["not listed: client::shown::helper"])

    def additions(self, listed):
        (self.folder / "additions.txt").write_text("\n".join(listed))
        return self.findings(self.run_tool("additions", "released.txt", "additions.txt"), "additions.txt")

    def breaks_between(self, crate, before, after):
        self.document(crate, before)
        self.record()
        self.document(crate, after)
        return self.check()

    def record(self):
        result = self.run_tool("record")
        self.assertEqual(result.returncode, 0, result.stderr)
        (self.folder / "released.txt").write_text(result.stdout)

    def check(self):
        return self.findings(self.run_tool("check", "released.txt"), "released.txt")

    def findings(self, result, file):
        self.assertRegex(result.stdout, f"^{file}: ", result.stderr)
        lines = [line.strip() for line in result.stdout.splitlines()[1:]]
        self.assertEqual(result.returncode, 1 if lines else 0, result.stderr)
        return lines

    def run_tool(self, verb, *files):
        command = [sys.executable, "-B", ROOT / "ops/dev/signatures", verb, ".", *files]
        return subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)

    def compile(self, crate, source):
        self.document(crate, source)
        subprocess.run(["rustc", *arguments(crate), "--emit=metadata"], cwd=self.folder, check=True)

    def document(self, crate, source):
        (self.folder / f"{crate}.rs").write_text(source)
        command = [ROOT / "ops/dev/rustdoc.sh", *arguments(crate), "-o", "pages"]
        environment = os.environ | {"TALLY_RUSTDOC_JSON": str(self.folder)}
        subprocess.run(command, cwd=self.folder, env=environment, check=True)


def arguments(crate):
    dependencies = ["--extern=inner=libinner.rmeta"] if crate == "client" else []
    return ["--edition=2024", "--crate-type", "lib", "--cap-lints=allow", f"{crate}.rs", *dependencies]


def released(cases):
    return "\n".join(f"pub mod {name} {{ {text} }}" for name, text, *_ in cases)


def changed(cases):
    for name, text, (old, _), *_ in cases:
        assert old in text, f"the case `{name}` changes nothing"
    return released([(name, text.replace(*replacement)) for name, text, replacement, *_ in cases])


if __name__ == "__main__":
    unittest.main()
