//! Tests which files the linters check, in a temporary clone.

use xshell::{Shell, TempDir, cmd};

use super::Check;
use super::files::{self, Language};

const EXEMPT_PYTHON: &str = "crates/testkit/tests/sums.py";
const EXEMPT_SHELL: &str = "ops/kubernetes/check.sh";
const EXEMPT_TYPESCRIPT: &str = "client/web/src/desk/queue.tsx";
const LINTERS: [Check; 3] = [Check::Shellcheck, Check::Ruff, Check::Biome];

/// A clone that has only three exempt files and the settings of the linters.
struct Checkout {
    shell: Shell,
    _folder: TempDir,
}

impl Checkout {
    fn new() -> Self {
        let shell = Shell::new().unwrap();
        let folder = shell.create_temp_dir().unwrap();
        shell.change_dir(folder.path());
        let root = xtask::root();
        let files = [EXEMPT_PYTHON, EXEMPT_SHELL, EXEMPT_TYPESCRIPT];
        let clone = cmd!(shell, "git clone --quiet --shared --no-checkout {root} .");
        clone.run().unwrap();
        let checkout = cmd!(shell, "git checkout 0c5a881 -- {files...}");
        checkout.run().unwrap();
        let settings = cmd!(shell, "cp -r {root}/.config .");
        settings.run().unwrap();
        Self {
            shell,
            _folder: folder,
        }
    }

    fn write(&self, path: &str, text: &str) {
        self.shell.write_file(path, text).unwrap();
    }

    fn rename(&self, from: &str, to: &str) {
        cmd!(self.shell, "mv {from} {to}").run().unwrap();
    }

    fn replace_lines(&self, path: &str, percent: usize) {
        let text = self.shell.read_file(path).unwrap();
        let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
        let unchanged_count = lines.len() * (100 - percent) / 100;
        for (number, line) in lines.iter_mut().enumerate().skip(unchanged_count) {
            *line = format!("echo {number}");
        }
        self.write(path, &lines.join("\n"));
    }

    fn linted(&self, language: Language) -> Vec<String> {
        Vec::from_iter(files::files_to_lint(&self.shell, language).unwrap())
    }

    fn failed(&self, checks: &[Check]) -> Vec<Check> {
        let has_findings = |check: &Check| match check.run(&self.shell, &[]) {
            Ok(()) => false,
            Err(error) if error.to_string().ends_with("has found problems") => true,
            Err(error) => panic!("{error:#}"),
        };
        checks.iter().copied().filter(has_findings).collect()
    }
}

#[test]
#[ignore = "needs ShellCheck"]
fn new_faulty_files_fail_each_linter() {
    let checkout = Checkout::new();
    checkout.write("new.test.mjs", "debugger;\n");
    checkout.write("new script", "#!/bin/sh\necho $1\n");
    checkout.write("new.py", "import os\n");
    assert_eq!(checkout.failed(&LINTERS), LINTERS);
}

#[test]
#[ignore = "needs ShellCheck"]
fn new_unformatted_files_fail() {
    let checkout = Checkout::new();
    checkout.write("new.ts", "export const count=1\n");
    checkout.write("new.py", "count=1\n");
    assert_eq!(checkout.failed(&LINTERS), [Check::Ruff, Check::Biome]);
}

#[test]
#[ignore = "needs ShellCheck"]
fn new_python_with_wrong_type_fails() {
    let checkout = Checkout::new();
    checkout.write("new.py", "count: int = 1\n");
    assert_eq!(checkout.failed(&[Check::PythonTypes]), []);
    checkout.write("new.py", "count: int = \"one\"\n");
    assert_eq!(checkout.failed(&[Check::PythonTypes]), [Check::PythonTypes]);
}

#[test]
fn exempt_and_ignored_files_are_not_linted() {
    let checkout = Checkout::new();
    checkout.write("generated/.gitignore", "*\n");
    checkout.write("generated/new.py", "import os\n");
    for language in [Language::JavaScript, Language::Python, Language::Shell] {
        assert_eq!(checkout.linted(language), [""; 0]);
    }
}

#[test]
#[ignore = "needs ShellCheck"]
fn files_fail_without_their_lines_in_the_list() {
    let checkout = Checkout::new();
    checkout.write(".config/lint-exempt.txt", "");
    assert_eq!(checkout.failed(&LINTERS), LINTERS);
}

#[test]
fn edited_file_stays_exempt() {
    let checkout = Checkout::new();
    checkout.replace_lines(EXEMPT_SHELL, 40);
    assert_eq!(checkout.linted(Language::Shell), [""; 0]);
}

#[test]
fn moved_and_edited_file_stays_exempt() {
    let checkout = Checkout::new();
    checkout.rename(EXEMPT_SHELL, "moved");
    checkout.replace_lines("moved", 40);
    assert_eq!(checkout.linted(Language::Shell), [""; 0]);
}

#[test]
fn rewritten_file_is_linted() {
    let checkout = Checkout::new();
    checkout.replace_lines(EXEMPT_SHELL, 60);
    assert_eq!(checkout.linted(Language::Shell), [EXEMPT_SHELL]);
}

#[test]
fn moved_and_rewritten_file_is_linted() {
    let checkout = Checkout::new();
    checkout.rename(EXEMPT_SHELL, "moved.sh");
    checkout.replace_lines("moved.sh", 60);
    assert_eq!(checkout.linted(Language::Shell), ["moved.sh"]);
}

#[test]
fn copy_is_linted() {
    let checkout = Checkout::new();
    let copied = checkout.shell.copy_file(EXEMPT_TYPESCRIPT, "copy.tsx");
    copied.unwrap();
    assert_eq!(checkout.linted(Language::JavaScript), ["copy.tsx"]);
}

#[test]
fn short_script_does_not_match_deleted_one() {
    let checkout = Checkout::new();
    checkout.shell.remove_path(EXEMPT_SHELL).unwrap();
    checkout.write("new", "#!/usr/bin/env bash\nset -euo pipefail\necho new\n");
    assert_eq!(checkout.linted(Language::Shell), ["new"]);
}

#[test]
fn list_refuses_new_file() {
    let checkout = Checkout::new();
    checkout.write("new.py", "import os\n");
    checkout.write(".config/lint-exempt.txt", "new.py\n");
    let error = files::files_to_lint(&checkout.shell, Language::Python).unwrap_err();
    let expected = "`new.py` is not a file of commit 0c5a881";
    assert!(error.to_string().starts_with(expected), "{error}");
}

#[test]
fn clone_without_history_says_what_is_missing() {
    let checkout = Checkout::new();
    checkout.shell.remove_path(".git").unwrap();
    cmd!(checkout.shell, "git init --quiet").run().unwrap();
    let error = files::files_to_lint(&checkout.shell, Language::Shell).unwrap_err();
    assert!(
        error.to_string().contains("git fetch --unshallow"),
        "{error}"
    );
}
