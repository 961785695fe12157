//! Tests `ops/dev/rocksdb-cache.sh` with a crate of two sources, and a `cargo` that compiles nothing.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use testkit::Program;

/// Its library consists of the units' text.
const CARGO: &str = r#"#!/bin/sh
[ "$1" = build ] || exit 0
[ -z "$INTERRUPT" ] || exit 130
out=$5/librocksdb-sys-0/out
mkdir -p "$out"
cat "$5"/../librocksdb-sys/rocksdb/unit_*.cc >"$out/librocksdb.a"
"#;

#[test]
fn build_after_an_interrupted_one_has_each_source_once() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let scratch = tempfile::tempdir().unwrap();
    let folder = scratch.path();
    let lock = fs::read_to_string(root.join("Cargo.lock")).unwrap();
    let (_, entry) = lock.split_once("name = \"librocksdb-sys\"\n").unwrap();
    let version = entry.split('"').nth(1).unwrap();
    let sources = folder.join(format!("registry/src/index/librocksdb-sys-{version}"));
    fs::create_dir_all(sources.join("rocksdb")).unwrap();
    let list = sources.join("rocksdb_lib_sources.txt");
    fs::write(list, "first.cc\nsecond.cc\n").unwrap();
    for name in ["first.cc", "second.cc"] {
        fs::write(sources.join("rocksdb").join(name), name).unwrap();
    }
    fs::write(folder.join("cargo"), CARGO).unwrap();
    fs::set_permissions(folder.join("cargo"), fs::Permissions::from_mode(0o755)).unwrap();

    let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap());
    // Without `release`, the script would point this checkout's builds at the test's library.
    let cache = |action: &str| {
        Program::new(root.join("ops/dev/rocksdb-cache.sh"))
            .args([action, "release"])
            .variable("PATH", &path)
            .variable("CARGO_HOME", folder)
            .variable("TALLY_CACHE_DIR", folder)
    };
    let interrupted = cache("ensure").variable("INTERRUPT", "1").run();
    assert!(interrupted.stderr.contains("RocksDB did not compile"));
    assert_eq!(cache("ensure").run().code, 0);
    let library = Path::new(cache("path").run().stdout.trim()).join("librocksdb.a");
    let library = fs::read_to_string(library).unwrap();
    let mut includes: Vec<&str> = library.lines().collect();
    includes.sort_unstable();
    assert_eq!(
        includes,
        [r#"#include "first.cc""#, r#"#include "second.cc""#]
    );
}
