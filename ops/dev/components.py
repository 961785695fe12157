"""Lists the code and the fonts by others that the Debian package contains. `ops/package` runs it after the build.

    python3 ops/dev/components.py VERSION LIST LICENCES CARGO_OPTION...

LIST gets the components as CycloneDX JSON, and LICENCES the texts of their licences. The options select the programs.
"""

import base64
import hashlib
import json
import os
import re
import subprocess
import sys
import time
import uuid
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import quote

Component = dict[str, Any]

# The C libraries that crates compile: repository with the prefix of its tags, vendor and product in the names of CPE,
# licence, and the header with the version, unless the crate's version ends with it. Scanners find advisories by the
# first two.
C_LIBRARIES = {
    "aws-lc-sys": ("aws/aws-lc@v", "amazon:aws_libcrypto", None, "aws-lc/include/openssl/base.h"),
    "libmimalloc-sys": ("microsoft/mimalloc@v", "microsoft:mimalloc", "MIT", "mimalloc/include/mimalloc.h"),
    "librocksdb-sys": ("facebook/rocksdb@v", "facebook:rocksdb", "Apache-2.0 OR GPL-2.0-only", None),
    "lz4-sys": ("lz4/lz4@v", "lz4_project:lz4", "BSD-2-Clause", None),
    "tikv-jemalloc-sys": ("jemalloc/jemalloc@", "jemalloc:jemalloc", "BSD-2-Clause", None),
}
# What this version of mdBook copies into every book.
MDBOOK_VERSION = "0.5.2"
MDBOOK_PARTS = [
    ("npm", "clipboard", "2.0.4", "MIT"),
    ("npm", "elasticlunr", "0.9.5", "MIT"),
    ("npm", "highlight.js", "10.1.1", "BSD-3-Clause"),
    ("npm", "mark.js", "8.11.1", "MIT"),
    ("generic", "font-awesome", "6.2.0", "CC-BY-4.0"),
    ("generic", "open-sans", "17", "Apache-2.0"),
    ("generic", "source-code-pro", "11", "OFL-1.1"),
]
# The bundler of each folder writes the licences of the packages that it has used into this file.
BUNDLES = {"client/web": "dist/assets/licenses-*.txt", "client/verifier": "page/verifier.licenses.txt"}
FONTS = Path("crates/print/fonts")


def main() -> None:
    if len(sys.argv) < 5:
        sys.exit(__doc__)
    version, list_file, licence_file = sys.argv[1], Path(sys.argv[2]).resolve(), Path(sys.argv[3]).resolve()
    os.chdir(Path(__file__).resolve().parents[2])
    crates = shipped_crates(sys.argv[4:])
    bundles = {Path(folder): read(next(Path(folder).glob(pattern))) for folder, pattern in BUNDLES.items()}
    rust = component("generic", "rust-std", run("rustc", "--version").split()[1], "MIT OR Apache-2.0")
    found = [rust, *crate_components(crates), *npm_components(bundles), *font_components(), *manual_components()]
    tools = {name: run(name, "--version").splitlines()[0] for name in ["rustc", "cc", "strip", "node", "dpkg-deb"]}
    parts = {part["purl"]: part for part in found}
    tally = component("generic", "tally", version, "MIT OR Apache-2.0") | {"type": "application"}
    document = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.6",
        "serialNumber": uuid.uuid5(uuid.NAMESPACE_URL, tally["purl"]).urn,
        "version": 1,
        "metadata": {
            "timestamp": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(int(os.environ["SOURCE_DATE_EPOCH"]))),
            "component": tally,
            "tools": {"components": [{"type": "application", "name": n, "version": v} for n, v in tools.items()]},
        },
        "components": [parts[purl] for purl in sorted(parts)],
        "dependencies": [{"ref": tally["purl"], "dependsOn": sorted(parts)}],
    }
    list_file.write_text(json.dumps(document, indent=2) + "\n", encoding="utf-8")
    heading = "Tally contains code of the following packages, under the licences below their names.\n"
    texts = [heading, *crate_licences(crates), *bundles.values(), read(FONTS / "OFL.txt")]
    licence_file.write_text(f"\n{'-' * 80}\n".join(texts), encoding="utf-8")


def shipped_crates(options: list[str]) -> list[dict[str, Any]]:
    """Cargo's metadata alone would also name macros, and crates that only tests or unused features need."""
    tree = run("cargo", "tree", "--locked", "--color=never", "--edges=normal,no-proc-macro", "--prefix=none", *options)
    linked = set(re.findall(r"^(\S+) v(\S+)", tree, re.MULTILINE))
    found = run("cargo", "metadata", "--locked", "--format-version=1", "--all-features", "--filter-platform=host-tuple")
    return [it for it in json.loads(found)["packages"] if it["source"] and (it["name"], it["version"]) in linked]


def crate_components(crates: list[dict[str, Any]]) -> Iterator[Component]:
    locked = re.findall(r'name = "(.*)"\nversion = "(.*)"\nsource = .*\nchecksum = "(.*)"', read(Path("Cargo.lock")))
    checksums = {(name, version): checksum for name, version, checksum in locked}
    for crate in crates:
        name, version = crate["name"], crate["version"]
        licence = re.sub(r" ?/ ?", " OR ", crate["license"])
        yield component("cargo", name, version, licence) | hashed("SHA-256", checksums[name, version])
        if crate["links"] and name.endswith("-sys"):
            if name not in C_LIBRARIES:
                sys.exit(f"`{name}` links a C library: add it to C_LIBRARIES in {__file__}")
            yield c_library(crate, licence)


def c_library(crate: dict[str, Any], crate_licence: str) -> Component:
    tags, product, licence, header = C_LIBRARIES[crate["name"]]
    name = re.split("[/@]", tags)[1]
    stated = header_version(Path(crate["manifest_path"]).parent / header) if header else crate["version"].split("+")[1]
    version = stated.removeprefix(f"{name}-")
    # jemalloc's version goes on with the commits since its release.
    release = version.split("-", maxsplit=1)[0]
    purl = f"pkg:github/{tags}{release}"
    names = {"purl": purl, "bom-ref": purl, "cpe": f"cpe:2.3:a:{product}:{release}:*:*:*:*:*:*:*"}
    return component("generic", name, version, licence or crate_licence) | names


def header_version(header: Path) -> str:
    version = re.findall(r'#define (?:AWSLC_VERSION_NUMBER_STRING|MI_MALLOC_VERSION) "?([\d.]+)', read(header))[0]
    # mimalloc writes 3.1.2 as 30102.
    return version if "." in version else f"{version[:-4]}.{int(version[-4:-2])}.{int(version[-2:])}"


def npm_components(bundles: dict[Path, str]) -> Iterator[Component]:
    for folder, licences in bundles.items():
        locked = json.loads(read(folder / "package-lock.json"))["packages"]
        for name in re.findall(r"(?:\A|^-{80}\n\n)(\S+) \S+$", licences, re.MULTILINE):
            package = locked[f"node_modules/{name}"]
            checksum = base64.b64decode(package["integrity"].removeprefix("sha512-")).hex()
            yield component("npm", name, package["version"], package["license"]) | hashed("SHA-512", checksum)


def font_components() -> Iterator[Component]:
    version = re.findall(r"Noto Sans ([\d.]+)", read(FONTS / "README.md"))[0]
    for font in FONTS.glob("*.ttf"):
        checksum = hashlib.sha256(font.read_bytes()).hexdigest()
        yield component("generic", font.stem, version, "OFL-1.1") | hashed("SHA-256", checksum)


def manual_components() -> Iterator[Component]:
    pinned = dict(re.findall(r"^(\w+)=(\S+)$", read(Path("ops/manual")), re.MULTILINE))
    if pinned["mdbook_version"] != MDBOOK_VERSION:
        sys.exit(f"ops/manual uses another mdBook: update MDBOOK_VERSION and MDBOOK_PARTS in {__file__}")
    yield component("cargo", "mdbook", MDBOOK_VERSION, "MPL-2.0")
    yield from (component(*part) for part in MDBOOK_PARTS)
    mermaid = component("npm", "@mermaid-js/tiny", pinned["mermaid_version"], "MIT")
    yield mermaid | hashed("SHA-256", pinned["mermaid_hash"])


def component(registry: str, name: str, version: str, licence: str) -> Component:
    purl = f"pkg:{registry}/{quote(name)}@{quote(version)}"
    names = {"name": name, "version": version, "purl": purl, "bom-ref": purl}
    return {"type": "library", **names, "licenses": [{"expression": licence}]}


def hashed(algorithm: str, checksum: str) -> Component:
    return {"hashes": [{"alg": algorithm, "content": checksum}]}


def crate_licences(crates: list[dict[str, Any]]) -> list[str]:
    """Each text once, below the crates that have it. The licences of C libraries lie in a crate's subfolders."""
    names = defaultdict(set)
    for crate in crates:
        folder = Path(crate["manifest_path"]).parent
        files = [path for depth in range(4) for path in folder.glob("*/" * depth + "[CcLlNnUu]*") if is_licence(path)]
        # Some authors name a licence and leave its text out.
        for text in [read(path).strip() for path in files] or [crate["license"]]:
            names[text].add(f"{crate['name']} {crate['version']}\n")
    return [f"{''.join(sorted(names[text]))}\n{text}\n" for text in sorted(names)]


def is_licence(path: Path) -> bool:
    is_source = path.suffix in {".rs", ".py", ".c", ".h", ".cc", ".go", ".toml", ".json", ".html"}
    is_named = re.match(r"(un)?licen[cs]e|copying|copyright|notice", path.name, re.IGNORECASE) is not None
    return is_named and not is_source and path.is_file()


def read(path: Path) -> str:
    return path.read_text(encoding="utf-8", errors="replace")


def run(*command: str) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout


if __name__ == "__main__":
    main()
