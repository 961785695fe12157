"""Tests which checks `./ops/test --quick` chooses."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import quick

# In a git hook, git's variables would point the commands below at the real repository.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}


def run(*words, root=quick.ROOT):
    command = [sys.executable, "-B", root / "tests/runner/quick.py", *words]
    return subprocess.run(command, env=ENVIRONMENT, capture_output=True, text=True, check=False)


def checks(*words, root=quick.ROOT):
    result = run(*words, root=root)
    assert result.returncode == 0, result.stderr
    return result.stdout.splitlines()


class Quick(unittest.TestCase):
    def test_crate_gets_only_its_own_checks(self):
        for name in ["ledger", "crates/ledger/src/lib.rs"]:
            self.assertEqual(checks(name), ["crate ledger", "rust ledger::"])

    def test_page_gets_no_check_of_rust(self):
        expected = ["browser chair-contests.test.mjs", "lint biome", "lint page-types", "step rules"]
        self.assertEqual(checks("report"), expected)

    def test_exempt_file_is_named_instead_of_linted(self):
        old, new = "client/web/src/check/en.ts", "client/web/test/tools.mjs"
        self.assertIn(f"exempt {old}", checks(old))
        self.assertNotIn("lint biome", checks(old))
        self.assertIn("lint biome", checks(new))

    def test_document_gets_the_checks_of_links_and_paths(self):
        self.assertEqual(checks("docs/architecture.md"), ["lint links", "step tidy"])

    def test_command_gets_the_tests_of_its_folder(self):
        chosen = checks("client/src/cli/chair/submit.rs")
        self.assertIn("rust client::client::night::wire", chosen)
        self.assertNotIn("rust client::", chosen)

    def test_changed_test_runs_itself_and_changed_helper_runs_its_program(self):
        self.assertEqual(checks("tests/cluster/kills.rs"), ["crate tests", "rust tests::cluster::kills::"])
        self.assertEqual(checks("tests/cluster/http_client.rs"), ["crate tests", "rust tests::cluster::"])
        self.assertEqual(checks("seats.test.mjs"), ["browser seats.test.mjs", "lint biome"])

    def test_file_without_a_check_is_named(self):
        self.assertEqual(checks("ops/nginx/nginx.conf"), ["unchecked ops/nginx/nginx.conf"])

    def test_unknown_name_or_revision_is_refused(self):
        for words in [["legder"], ["--since", "no-such-branch"], ["--since"]]:
            result = run(*words)
            self.assertEqual((result.returncode, result.stdout), (1, ""))

    def test_tables_name_existing_files(self):
        web = quick.ROOT / quick.WEB
        paths = [web / start for start in quick.BROWSER_TESTS]
        paths += [web / f"test/{name}.test.mjs" for names in quick.BROWSER_TESTS.values() for name in names]
        for folder, selectors in quick.COMMAND_TESTS.items():
            paths.append(quick.ROOT / "client/src/cli" / folder)
            for selector in selectors:
                module = quick.ROOT / "client/tests" / selector.replace("::", "/")
                paths.append(module if module.is_dir() else module.with_suffix(".rs"))
        self.assertEqual([path for path in paths if not path.exists()], [])

    def test_changes_include_new_deleted_and_committed_files(self):
        root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, root)

        def write(path, text=""):
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)

        def commit():
            for words in ["init", "add .", "-c user.name=t -c user.email=t@example.org commit --no-gpg-sign -m t"]:
                subprocess.run(["git", *words.split()], cwd=root, env=ENVIRONMENT, capture_output=True, check=True)

        write("tests/runner/quick.py", Path(quick.__file__).read_text())
        write("Cargo.toml", 'members = [\n "a",\n "b",\n "c",\n]\n')
        write("b/lib.rs")
        commit()
        write("a/lib.rs")
        commit()
        self.assertEqual(checks(root=root), [])
        (root / "b/lib.rs").unlink()
        write("c/new.rs")
        self.assertEqual(checks(root=root), ["crate b", "crate c", "rust b::", "rust c::"])
        self.assertEqual(checks("--since", "HEAD~", root=root)[:3], ["crate a", "crate b", "crate c"])


if __name__ == "__main__":
    unittest.main()
