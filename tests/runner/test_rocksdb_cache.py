"""Tests `ops/dev/rocksdb-cache.sh` with a crate of two sources, and a `cargo` that compiles nothing."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Its library consists of the units' text.
CARGO = """#!/bin/sh
[ "$1" = build ] || exit 0
[ -z "$INTERRUPT" ] || exit 130
out=$5/librocksdb-sys-0/out
mkdir -p "$out"
cat "$5"/../librocksdb-sys/rocksdb/unit_*.cc >"$out/librocksdb.a"
"""


class RocksdbCache(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        [version] = re.findall(r'name = "librocksdb-sys"\nversion = "(.+)"', (ROOT / "Cargo.lock").read_text())
        crate = self.folder / f"registry/src/index/librocksdb-sys-{version}"
        (crate / "rocksdb").mkdir(parents=True)
        (crate / "rocksdb_lib_sources.txt").write_text("first.cc\nsecond.cc\n")
        for name in ["first.cc", "second.cc"]:
            (crate / "rocksdb" / name).write_text(f"// {name}\n")
        (self.folder / "cargo").write_text(CARGO)
        (self.folder / "cargo").chmod(0o755)

    def ensure(self, **variables):
        environment = os.environ | variables
        environment["PATH"] = f"{self.folder}:{os.environ['PATH']}"
        environment["CARGO_HOME"] = environment["TALLY_CACHE_DIR"] = str(self.folder)
        # Without `release`, the script would point this checkout's builds at the test's library.
        command = [ROOT / "ops/dev/rocksdb-cache.sh", "ensure", "release"]
        return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)

    def test_build_after_an_interrupted_one_has_each_source_once(self):
        self.assertIn("RocksDB did not compile", self.ensure(INTERRUPT="1").stderr)
        result = self.ensure()
        self.assertEqual(result.returncode, 0, result.stderr)
        [library] = self.folder.glob("rocksdb-*/librocksdb.a")
        self.assertCountEqual(library.read_text().splitlines(), ['#include "first.cc"', '#include "second.cc"'])


if __name__ == "__main__":
    unittest.main()
