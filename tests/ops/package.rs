//! Builds the Debian package from the current programs, installs it, uses it for a small night and removes it again.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;

use tests::stage::Stage;

/// Runs a program, which must succeed, and returns its output.
pub(crate) fn run<W: AsRef<OsStr>>(program: impl AsRef<OsStr>, words: &[W]) -> String {
    let program = program.as_ref();
    let output = Command::new(program).args(words).output().unwrap();
    let printed = String::from_utf8_lossy(&output.stdout);
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.success(),
        "{}: {printed}{errors}",
        program.display()
    );
    printed.into_owned()
}

/// The installed package. Dropping it removes the package.
struct InstalledPackage {
    root: PathBuf,
    is_system: bool,
}

impl InstalledPackage {
    /// Installs the package on this machine if the test runs as root. Otherwise it is unpacked into `folder`.
    fn install(package: &Path, folder: &Path) -> Self {
        let is_system = rustix::process::geteuid().is_root();
        if is_system {
            run("dpkg", &[OsStr::new("--install"), package.as_os_str()]);
            let root = PathBuf::from("/");
            return Self { root, is_system };
        }
        let root = folder.join("root");
        let words = [
            OsStr::new("--extract"),
            package.as_os_str(),
            root.as_os_str(),
        ];
        run("dpkg-deb", &words);
        Self { root, is_system }
    }
}

impl Drop for InstalledPackage {
    fn drop(&mut self) {
        if self.is_system {
            run("dpkg", &["--purge", "tally"]);
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops; needs mdBook"]
async fn the_package_installs_holds_a_night_and_leaves() {
    let folder = tempfile::tempdir().unwrap();
    let package = tests::package::build().unwrap();
    check_version_order(&package);
    let installed = InstalledPackage::install(&package, folder.path());
    let node = installed.root.join("usr/bin/tally-node");
    let manual = installed.root.join("usr/share/man/man1/tally.1.gz");
    assert!(manual.exists());
    for page in ["manual/index.html", "CHANGELOG.md", "install.md"] {
        let page = installed.root.join("usr/share/doc/tally").join(page);
        assert!(page.exists(), "{}", page.display());
    }
    checksums_match(&package, &installed.root);
    components_are_listed(&package);
    debian_accepts(&package, &node);
    recount_confirms_a_stored_night(&installed.root);

    let mut stage = Stage::prepare(4, 3).unwrap();
    stage.cluster.set_node_binary(node.clone());
    let stage = stage.start().await.unwrap();
    for n in 0..3 {
        stage.send_report(n).await.unwrap();
    }
    let nodes = stage.cluster.keyed_election.plan.nodes.iter();
    let nodes: Vec<String> = nodes.map(|node| node.api_address.to_string()).collect();
    let authority = stage.cluster.paths.ca_file.display().to_string();
    let words = ["doctor", "--nodes", &nodes.join(","), "--ca", &authority];
    let output = run(installed.root.join("usr/bin/tally"), &words);
    assert!(output.contains("may be restarted now"), "{output}");

    drop(stage);
    let is_system = installed.is_system;
    // If the build is frozen, nodes continue to use this program after the next upgrade.
    let saved_build = installed
        .root
        .join("usr/lib/tally/builds/installed/tally-node");
    assert_eq!(saved_build.exists(), is_system);
    drop(installed);
    assert!(!is_system || !(node.exists() || saved_build.exists()));
}

/// The checks of `docs/package.md`: first the downloaded files, then the installed programs.
fn checksums_match(package: &Path, root: &Path) {
    let check = |folder: &Path, sums: &Path| {
        let folder = folder.to_str().unwrap();
        let sums = sums.to_str().unwrap();
        let words = ["-C", folder, "LC_ALL=C", "sha256sum", "--check", sums];
        run("env", &words)
    };
    let output = check(package.parent().unwrap(), Path::new("SHA256SUMS"));
    for ending in [".deb", ".cdx.json", ".programs.sha256"] {
        assert!(output.contains(&format!("{ending}: OK")), "{output}");
    }
    let output = check(root, &package.with_extension("programs.sha256"));
    for program in ["tally", "tally-node", "tally-witness", "recount.mjs"] {
        assert!(output.contains(&format!("/{program}: OK")), "{output}");
    }
}

/// The list has every kind of component, and nothing that only builds or tests the programs.
fn components_are_listed(package: &Path) {
    let list = std::fs::read(package.with_extension("cdx.json")).unwrap();
    let list: serde_json::Value = serde_json::from_slice(&list).unwrap();
    assert_eq!(list["bomFormat"], "CycloneDX");
    let components = list["components"].as_array().unwrap();
    let find = |name: &str| components.iter().find(|part| part["name"] == name);
    for name in ["openraft", "tikv-jemallocator", "preact", "NotoSans-Bold"] {
        assert!(find(name).unwrap()["hashes"].is_array(), "{name}");
    }
    for name in ["rocksdb", "aws-lc", "@mermaid-js/tiny", "highlight.js"] {
        assert!(find(name).unwrap()["licenses"].is_array(), "{name}");
    }
    // A crate is called `rocksdb` too.
    for name in ["rocksdb", "aws-lc"] {
        let mut matches = components.iter().filter(|part| part["name"] == name);
        let library = matches.find(|part| part["cpe"].is_string()).unwrap();
        let [purl, cpe] = ["purl", "cpe"].map(|field| library[field].as_str().unwrap());
        assert!(
            purl.starts_with("pkg:github/") && cpe.starts_with("cpe:2.3:a:"),
            "{name}"
        );
    }
    for name in ["proptest", "serde_derive", "bindgen", "esbuild"] {
        assert!(find(name).is_none(), "{name}");
    }
}

fn debian_accepts(package: &Path, node: &Path) {
    run(
        "lintian",
        &[OsStr::new("--fail-on=error"), package.as_os_str()],
    );
    let segments = run("readelf", &[OsStr::new("--segments"), node.as_os_str()]);
    assert!(segments.contains("GNU_RELRO"), "{segments}");
}

/// The package's recount has no `node_modules` beside it.
fn recount_confirms_a_stored_night(root: &Path) {
    let night = xtask::root().join("client/verifier/test/recount/caucus");
    let fingerprint = std::fs::read_to_string(night.join("fingerprint.txt")).unwrap();
    let archive = night.join("archive");
    let results = night.join("certified.json");
    let words = [
        archive.to_str().unwrap(),
        results.to_str().unwrap(),
        "--fingerprint",
        fingerprint.lines().next().unwrap(),
    ];
    let output = run(root.join("usr/share/tally/recount.mjs"), &words);
    assert!(output.contains("\nCONFIRMED: "), "{output}");

    let folder = tempfile::tempdir().unwrap();
    let verifier = root.join("usr/share/tally/tally-verifier.tgz");
    let prefix = folder.path().to_str().unwrap();
    let verifier = verifier.to_str().unwrap();
    run(
        "npm",
        &[
            "install",
            "--offline",
            "--no-audit",
            "--prefix",
            prefix,
            verifier,
        ],
    );
    assert_eq!(
        run(
            folder.path().join("node_modules/.bin/tally-recount"),
            &words
        ),
        output
    );
}

/// Of two packages from one day, the one of the later commit must have the higher version.
fn check_version_order(package: &Path) {
    let version = run(
        "dpkg-deb",
        &[
            OsStr::new("--field"),
            package.as_os_str(),
            OsStr::new("Version"),
        ],
    );
    let (upstream, build) = version.trim().split_once('+').unwrap();
    let (time, commit) = build.split_once('.').unwrap();
    let time: u64 = time.parse().unwrap();
    // Earlier packages had only the date in their version.
    let date_only = format!("{upstream}+{}.ffffffffff", time / 1_000_000);
    let a_second_before = format!("{upstream}+{}.{commit}", time - 1);
    for earlier in [date_only, a_second_before] {
        run(
            "dpkg",
            &["--compare-versions", version.trim(), "gt", &earlier],
        );
    }
}

/// The sandboxes of the units must limit the damage if a service is compromised.
#[test]
#[ignore = "needs systemd"]
fn the_units_give_nothing_away() {
    for unit in [
        "tally-node@.service",
        "tally-port@.service",
        "tally-witness@.service",
        "tally-canary.service",
        "tally-backup.service",
        "tally-mailbox.service",
    ] {
        let unit = xtask::root().join("ops/systemd").join(unit);
        let words = ["security", "--offline=true", "--threshold=20", "--no-pager"];
        let words = words.iter().map(OsStr::new).chain([unit.as_os_str()]);
        run("systemd-analyze", &words.collect::<Vec<_>>());
    }
}
