//! Valid configurations, and invalid ones whose error names the line.

use super::*;

const VALID_CONFIG: &str = r#"id = "n1"
data_dir = "data"
[keys]
log = "log.key"
cosigner = "/etc/tally/cosigner.key"
[election]
fingerprint = "pNgKP1jPBLeCw2qKYUmJL/yvZuGmxJcOenjTNarqrPg="
[api]
listen = "127.0.0.1:7101"
advertise = "localhost:7101"
certificate = "api.pem"
key = "api.key"
[peers]
listen = "127.0.0.1:7201"
advertise = "localhost:7201"
certificate = "peer.pem"
key = "peer.key"
ca = "../ca.pem"
[operations]
listen = "127.0.0.1:7301"
"#;

fn problem(text: &str) -> String {
    Config::parse(text, Path::new("nodes/n1/node.toml"))
        .unwrap_err()
        .to_string()
}

#[test]
fn paths_are_relative_to_the_file() {
    let config = Config::parse(VALID_CONFIG, Path::new("nodes/n1/node.toml")).unwrap();
    assert_eq!(config.data_dir, Path::new("nodes/n1/data"));
    assert_eq!(config.keys.cosigner, Path::new("/etc/tally/cosigner.key"));
    assert_eq!(config.peers.ca, Path::new("nodes/n1/../ca.pem"));
}

#[test]
fn a_file_is_read_as_editors_save_it() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("node.toml");
    let crlf_text = VALID_CONFIG.replace('\n', "\r\n");
    let utf16 = std::iter::once(0xfeff).chain(crlf_text.encode_utf16());
    std::fs::write(&file, utf16.flat_map(u16::to_le_bytes).collect::<Vec<_>>()).unwrap();
    assert_eq!(Config::load(&file).unwrap().id, "n1");
    std::fs::write(&file, VALID_CONFIG.replace("n1", "n\0")).unwrap();
    let error = Config::load(&file).unwrap_err().to_string();
    assert!(error.contains("line 1"), "{error}");
}

#[test]
fn the_example_for_operators_parses() {
    let example = concat!(env!("CARGO_MANIFEST_DIR"), "/node.example.toml");
    Config::load(Path::new(example)).unwrap();
}

/// Each fault is reported as one sentence with the file and the line.
#[test]
fn parse_reports_each_fault_with_its_line() {
    for (from, to, expected) in [
        ("id = \"n1\"\n", "", "line 1: missing field `id`"),
        (
            "[operations]",
            "[operation]",
            "line 19: unknown field `operation`, expected one of `id`, `data_dir`, `keys`, `election`, `api`, `peers`, `operations`, `pages`, `desks`, `witnesses`, `publisher`, `log`, `limits`, `raft`, `upgrade`",
        ),
        (
            "listen = \"127.0.0.1:7101\"",
            "listen = \"7101\"",
            "line 9: invalid socket address syntax",
        ),
        (
            "localhost:7201",
            "localhost",
            "line 15: an address for others is `host:port`",
        ),
        (
            "pNgKP1jPBLeC",
            "PNG",
            "line 7: a fingerprint is 32 bytes in base64, 44 characters",
        ),
        ("[keys]", "[keys", "line 3: unclosed table, expected `]`"),
        (
            "[operations]",
            "[[witnesses]]\nid = \"w1\"\nurl = \"http://witness.example\"\n[operations]",
            "line 21: a witness needs `https`; plain `http` is allowed only on this machine",
        ),
    ] {
        assert!(VALID_CONFIG.contains(from), "{from}");
        let sentence = problem(&VALID_CONFIG.replacen(from, to, 1));
        assert_eq!(
            sentence,
            format!("configuration `nodes/n1/node.toml`, {expected}")
        );
    }
}

#[test]
fn values_that_contradict_each_other_are_named() {
    for (lines, expected) in [
        (
            "[raft]\nheartbeat_ms = 100\n",
            "`raft.election_min_ms` must be at least twice `raft.heartbeat_ms`",
        ),
        (
            "[raft]\nelection_max_ms = 120\n",
            "`raft.election_max_ms` must be above `raft.election_min_ms`",
        ),
        (
            "[raft]\nkeep_entries = 0\n",
            "`raft.keep_entries` must be at least 1",
        ),
        (
            "[limits]\nwatchers = 0\n",
            "a limit of zero in `[limits]` would refuse everything",
        ),
        (
            "token_file = \"metrics.token\"\n",
            "`operations.token_file` needs `operations.tls = true`, or the token could be read on the way",
        ),
        (
            "[log]\nlevel = \"a=b=c\"\n",
            "`log.level` is a level such as `info`, or `target=level` directives",
        ),
    ] {
        let sentence = problem(&format!("{VALID_CONFIG}{lines}"));
        assert_eq!(
            sentence,
            format!("configuration `nodes/n1/node.toml`: {expected}")
        );
    }
}

#[test]
fn a_time_zone_is_a_name_and_nothing_else() {
    for (name, expected) in [("America/Chicago", true), ("", false), ("UTC\\n", false)] {
        let text = format!("{VALID_CONFIG}[publisher]\ntime_zone = \"{name}\"\n");
        let file = Path::new("nodes/n1/node.toml");
        assert_eq!(Config::parse(&text, file).is_ok(), expected, "{name:?}");
    }
}

#[test]
fn pages_without_tls_are_for_this_machine_alone() {
    let with_listen = |listen: &str| format!("{VALID_CONFIG}[pages]\nlisten = \"{listen}\"\n");
    let file = Path::new("nodes/n1/node.toml");
    assert!(Config::parse(&with_listen("[::1]:8090"), file).is_ok());
    assert!(problem(&with_listen("0.0.0.0:8090")).contains("at a loopback address only"));
}

#[test]
fn an_absent_file_is_named() {
    let error = Config::load(Path::new("/nonexistent/node.toml")).unwrap_err();
    assert!(
        error
            .to_string()
            .starts_with("configuration `/nonexistent/node.toml` cannot be read")
    );
}
