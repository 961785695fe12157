"""Tests which files the linters check, in a temporary clone. `./ops/lint exemptions` runs it."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LINT_FILES = [
    ".config/biome.jsonc",
    ".config/lint-exempt.txt",
    ".config/ruff.toml",
    ".config/ty.toml",
    "Cargo.toml",
    "ops/dev/install.sh",
    "ops/dev/lint_files.py",
    "ops/dev/linters.sh",
    "ops/dev/node.sh",
    "ops/lint",
]
# In a git hook, git's variables would point the commands below at the real repository.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
EXEMPT_PYTHON = "crates/testkit/tests/sums.py"
EXEMPT_SHELL = "ops/kubernetes/check.sh"
EXEMPT_TYPESCRIPT = "client/web/src/desk/queue.tsx"


class Exemptions(unittest.TestCase):
    def setUp(self):
        self.clone = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.clone)
        self.git("clone", "--shared", "--no-checkout", ROOT, ".")
        self.git("checkout", "0c5a881", "--", EXEMPT_PYTHON, EXEMPT_SHELL, EXEMPT_TYPESCRIPT)
        for path in LINT_FILES:
            (self.clone / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / path, self.clone / path)
        # The linters' own scripts have their own checks.
        self.write(".gitignore", "\n".join(LINT_FILES))

    def test_new_faulty_files_fail_each_linter(self):
        self.write("new.test.mjs", "debugger;\n")
        self.write("new script", "#!/bin/sh\necho $1\n")
        self.write("new.py", "import os\n")
        result = self.run_in_clone("ops/lint", "shellcheck", "ruff", "biome")
        self.assertEqual(result.returncode, 1)
        for text in ["noDebugger", "SC2086", "`os` imported but unused", "./ops/lint shellcheck ruff biome"]:
            self.assertIn(text, result.stdout)

    def test_new_unformatted_files_fail(self):
        self.write("new.ts", "export const count=1\n")
        self.write("new.py", "count=1\n")
        self.assertIn("2 of 2 checks failed", self.run_in_clone("ops/lint", "ruff", "biome").stdout)

    def test_new_python_with_wrong_type_fails(self):
        self.write("new.py", 'count: int = "one"\n')
        result = self.run_in_clone("ops/dev/linters.sh", "ty")
        self.assertEqual(result.returncode, 1)
        self.assertIn("new.py:1", result.stdout)

    def test_exempt_and_ignored_files_pass(self):
        self.write("generated/.gitignore", "*\n")
        self.write("generated/new.py", "import os\n")
        result = self.run_in_clone("ops/lint", "shellcheck", "ruff", "biome")
        self.assertEqual(result.returncode, 0, result.stdout)

    def test_files_fail_without_their_lines_in_the_list(self):
        self.write(".config/lint-exempt.txt", "")
        self.assertIn("3 of 3 checks failed", self.run_in_clone("ops/lint", "shellcheck", "ruff", "biome").stdout)

    def test_edited_file_stays_exempt(self):
        self.replace_lines(EXEMPT_SHELL, share=0.4)
        self.assertEqual(self.linted("shell"), [])

    def test_moved_and_edited_file_stays_exempt(self):
        (self.clone / EXEMPT_SHELL).rename(self.clone / "moved")
        self.replace_lines("moved", share=0.4)
        self.assertEqual(self.linted("shell"), [])

    def test_rewritten_file_is_linted(self):
        self.replace_lines(EXEMPT_SHELL, share=0.6)
        self.assertEqual(self.linted("shell"), [EXEMPT_SHELL])

    def test_moved_and_rewritten_file_is_linted(self):
        self.git("mv", EXEMPT_SHELL, "moved.sh")
        self.replace_lines("moved.sh", share=0.6)
        self.assertEqual(self.linted("shell"), ["moved.sh"])

    def test_copy_is_linted(self):
        shutil.copy(self.clone / EXEMPT_TYPESCRIPT, self.clone / "copy.tsx")
        self.assertEqual(self.linted("javascript"), ["copy.tsx"])

    def test_short_script_does_not_match_deleted_one(self):
        (self.clone / EXEMPT_SHELL).unlink()
        self.write("new", "#!/usr/bin/env bash\nset -euo pipefail\necho new\n")
        self.assertEqual(self.linted("shell"), ["new"])

    def test_list_refuses_new_file(self):
        self.write("new.py", "import os\n")
        self.write(".config/lint-exempt.txt", "new.py\n")
        result = self.run_in_clone("ops/lint", "ruff")
        self.assertEqual(result.returncode, 1)
        self.assertIn("`new.py` is not a file of commit 0c5a881", result.stdout)

    def test_clone_without_history_says_what_is_missing(self):
        shutil.rmtree(self.clone / ".git")
        self.git("init")
        result = self.run_in_clone("ops/lint", "shellcheck")
        self.assertEqual(result.returncode, 1)
        self.assertIn("git fetch --unshallow", result.stdout)

    def linted(self, language):
        result = self.run_in_clone(sys.executable, "ops/dev/lint_files.py", language)
        self.assertEqual(result.returncode, 0, result.stdout)
        return result.stdout.splitlines()

    def replace_lines(self, path, share):
        lines = (self.clone / path).read_text().splitlines()
        kept = round(len(lines) * (1 - share))
        self.write(path, "\n".join(lines[:kept] + [f"echo {number}" for number in range(kept, len(lines))]))

    def write(self, path, text):
        (self.clone / path).parent.mkdir(exist_ok=True)
        (self.clone / path).write_text(text)

    def git(self, *arguments):
        result = self.run_in_clone("git", *arguments)
        self.assertEqual(result.returncode, 0, result.stdout)

    def run_in_clone(self, *command):
        return subprocess.run(
            command, cwd=self.clone, env=ENVIRONMENT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )


if __name__ == "__main__":
    unittest.main()
