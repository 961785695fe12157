"""Prints the files of one language that the linters check, one on each line.

    python3 ops/dev/lint_files.py javascript | python | shell

These are all files that git does not ignore, except the exempt ones. The list of exempt files names them as they were
at the baseline commit. A listed file stays exempt while at least half of its lines are from that version. If it moves,
it must also keep half of that version's lines. A copy is a new file.
"""

import io
import os
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

BASELINE = "0c5a8812ba5a892eb792a295677414875af76c78"
EXEMPT_LIST = Path(".config/lint-exempt.txt")

SUFFIXES = {
    "javascript": {".js", ".jsx", ".mjs", ".cjs", ".ts", ".tsx", ".mts", ".cts"},
    "python": {".py", ".pyi"},
    "shell": {".sh", ".bash"},
}
# Biome cannot read a file without a suffix, so only these languages are also found by their first line.
FIRST_LINES = {"python": rb"#!.*\bpython", "shell": rb"#!.*\b(ba|da|k)?sh\b"}

Lines = Counter[bytes]


def main() -> None:
    if len(sys.argv) != 2 or sys.argv[1] not in SUFFIXES:
        sys.exit(__doc__)
    os.chdir(Path(__file__).resolve().parents[2])
    originals = read_originals()
    files = {path: count_lines(Path(path).read_bytes()) for path in find_files(sys.argv[1])}
    for path in sorted(without_exempt(files, originals)):
        print(path)


def without_exempt(files: dict[str, Lines], originals: dict[str, Lines]) -> set[str]:
    in_place = {path for path in files if path in originals and has_half_from(files[path], originals[path])}
    linted = files.keys() - in_place
    for path, original in originals.items():
        if path in in_place or (path not in files and Path(path).exists()):
            continue
        # Both directions are compared, or a short new script could match a deleted one by its first lines alone.
        moved = [new for new in linted if has_half_from(files[new], original) and has_half_from(original, files[new])]
        if moved:
            linted.remove(max(moved, key=lambda new: ((files[new] & original).total(), new)))
    return linted


def has_half_from(lines: Lines, source: Lines) -> bool:
    return 2 * (lines & source).total() >= lines.total()


def count_lines(text: bytes) -> Lines:
    """Ignores indentation and order, and lines such as `});` that any two files have in common."""
    return Counter(line.strip() for line in text.splitlines() if re.search(rb"\w", line))


def find_files(language: str) -> list[str]:
    paths = os.fsdecode(git("ls-files", "-z", "--cached", "--others", "--exclude-standard")).split("\0")
    return [path for path in paths if is_written_in(Path(path), language)]


def is_written_in(path: Path, language: str) -> bool:
    if not path.is_file() or path.is_symlink():
        return False
    if path.suffix or language not in FIRST_LINES:
        return path.suffix in SUFFIXES[language]
    with path.open("rb") as file:
        return re.match(FIRST_LINES[language], file.readline()) is not None


def read_originals() -> dict[str, Lines]:
    """Reads the listed files from the baseline commit, so listing a newer file cannot exempt it."""
    if subprocess.run(["git", "cat-file", "-e", BASELINE], capture_output=True, check=False).returncode != 0:
        sys.exit(
            f"the linters need commit {BASELINE[:7]} to tell new files from exempt ones: "
            "run `git fetch --unshallow`, or use a clone instead of a source archive"
        )
    paths = [line for line in EXEMPT_LIST.read_text().splitlines() if line and not line.startswith("#")]
    objects = io.BytesIO(git("cat-file", "--batch", stdin="".join(f"{BASELINE}:{path}\n" for path in paths)))
    originals = {}
    for path in paths:
        header = re.fullmatch(rb"\w+ blob (\d+)\n", objects.readline())
        if header is None:
            sys.exit(f"`{path}` is not a file of commit {BASELINE[:7]}: remove it from {EXEMPT_LIST}")
        originals[path] = count_lines(objects.read(int(header[1]) + len(b"\n")))
    return originals


def git(*arguments: str, stdin: str = "") -> bytes:
    return subprocess.run(["git", *arguments], input=stdin.encode(), stdout=subprocess.PIPE, check=True).stdout


if __name__ == "__main__":
    main()
