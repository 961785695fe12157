//! Checks the manual. Some lists are generated from the code, and the commands of some pages are run as they are.
//!
//! `UPDATE_GEN=1 cargo nextest run manual::` writes the lists.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::process::Command;

use serde_json::Value;
use tests::help::Help;
use tests::manual::{Step, steps};
use xtask::manual::compare_part;

/// The help text of a command.
fn help(program: &str, words: &[&str]) -> String {
    Help::of(program, words).unwrap().into_text()
}

/// The rows below a heading of a help text, each with its name and its description. A description may continue on the
/// next lines.
fn rows(help: &str, heading: &str) -> Vec<(String, String)> {
    let section = help.split_once(&format!("\n{heading}:\n"));
    let lines = section.map_or("", |(_, rest)| rest).lines();
    let mut rows: Vec<(String, String)> = Vec::new();
    let lines = lines.take_while(|line| line.is_empty() || line.starts_with(' '));
    for line in lines.filter(|line| line.starts_with("  ")) {
        let text = line.trim();
        match (
            line.starts_with("   "),
            rows.last_mut(),
            text.split_once("  "),
        ) {
            (true, Some((_, meaning)), _) => *meaning = format!("{meaning} {text}"),
            (false, _, Some((name, meaning))) => {
                rows.push((name.to_owned(), meaning.trim().to_owned()));
            }
            _ => {}
        }
    }
    rows
}

fn table(headings: [&str; 2], rows: impl IntoIterator<Item = (String, String)>) -> String {
    let [name, meaning] = headings;
    let rows = rows.into_iter().map(|(name, meaning)| {
        let meaning = meaning.replace('|', "\\|");
        format!("| {name} | {meaning} |\n")
    });
    format!("| {name} | {meaning} |\n| --- | --- |\n") + &rows.collect::<String>()
}

fn with_backticks((name, meaning): (String, String)) -> (String, String) {
    (format!("`{name}`"), meaning)
}

#[test]
fn commands_are_listed() {
    let mut commands = Vec::new();
    for (name, about) in rows(&help("tally", &[]), "Commands") {
        let parts = rows(&help("tally", &[&name]), "Commands");
        let parts = parts.into_iter().filter(|(part, _)| part != "help");
        let parts: Vec<_> = parts
            .map(|(part, about)| (format!("{name} {part}"), about))
            .collect();
        match name.as_str() {
            "help" => {}
            _ if parts.is_empty() => commands.push((name, about)),
            _ => commands.extend(parts),
        }
    }
    assert!(commands.len() > 60, "{commands:?}");
    let rows = table(
        ["command", "what it does"],
        commands.into_iter().map(with_backticks),
    );
    compare_part("docs/commands.md", "commands", &rows).unwrap();
}

#[test]
fn exit_codes_and_variables_are_listed() {
    let output = help("tally", &[]);
    for (program, page) in [
        ("tally", "docs/commands.md"),
        ("tally-node", "docs/node.md"),
    ] {
        let codes = rows(&help(program, &[]), "Exit codes");
        assert!(codes.len() > 6, "{program}: {codes:?}");
        let part = format!("exit codes of {program}");
        compare_part(page, &part, &table(["code", "meaning"], codes)).unwrap();
    }
    let variables = rows(&output, "Environment").into_iter();
    let variables = variables.filter(|(name, _)| name.starts_with("TALLY_"));
    let variables = table(["variable", "meaning"], variables.map(with_backticks));
    compare_part("docs/commands.md", "variables", &variables).unwrap();
}

#[test]
fn warnings_are_listed() {
    let rows = proto::warning::Code::ALL.iter().map(|code| {
        let name = format!("`{}` ({})", code.as_str(), code.weight().as_str());
        (name, code.meaning().to_owned())
    });
    let rows = table(["code and weight", "meaning"], rows);
    compare_part("docs/formats.md", "warnings", &rows).unwrap();
}

/// Routes that only the election's own pages use. `/v1/openapi.json` describes them.
const PAGE_ROUTES: [&str; 3] = ["/v1/cards", "/v1/headquarters", "/v1/images"];

#[test]
fn routes_are_listed() {
    let description = fs::read_to_string(xtask::root().join("client/web/openapi.json")).unwrap();
    let description: Value = serde_json::from_str(&description).unwrap();
    let paths = description["paths"].as_object().unwrap();
    let for_programs = |path: &str| {
        !PAGE_ROUTES
            .iter()
            .any(|page_route| path.starts_with(page_route))
    };
    let paths = paths.iter().filter(|(path, _)| for_programs(path));
    let routes = paths.flat_map(|(path, methods)| {
        let methods = methods.as_object().unwrap().iter();
        methods.filter_map(move |(method, route)| {
            let summary = route["summary"].as_str()?.to_owned();
            Some((format!("{} {path}", method.to_uppercase()), summary))
        })
    });
    let rows = table(["request", "answer"], routes.map(with_backticks));
    compare_part("docs/api.md", "routes", &rows).unwrap();
}

/// A setting, as `node/src/config.rs` declares it.
#[derive(Debug)]
struct Setting {
    name: String,
    /// The type without `Option` and similar wrappers.
    kind: String,
    meaning: String,
}

/// The settings of each struct in the source.
fn settings(source: &str) -> BTreeMap<String, Vec<Setting>> {
    let mut structures: BTreeMap<String, Vec<Setting>> = BTreeMap::new();
    let mut current_struct = None;
    let mut comment = Vec::new();
    let mut is_hidden = false;
    for line in source.lines().map(str::trim) {
        if let Some(text) = line.strip_prefix("/// ") {
            comment.push(text);
        } else if line == "#[serde(skip)]" {
            is_hidden = true;
        } else if let Some(rest) = line.strip_prefix("pub struct ") {
            current_struct = rest.strip_suffix(" {").map(str::to_owned);
            comment.clear();
        } else if let (Some(structure), Some(field)) = (&current_struct, line.strip_prefix("pub "))
        {
            let Some((name, kind)) = field.split_once(": ") else {
                continue;
            };
            let kind = kind.trim_end_matches([',', '>']);
            let kind = kind.rsplit('<').next().unwrap_or(kind).to_owned();
            let name = name.to_owned();
            let meaning = comment.join(" ");
            comment.clear();
            if !std::mem::take(&mut is_hidden) {
                let fields = structures.entry(structure.clone()).or_default();
                fields.push(Setting {
                    name,
                    kind,
                    meaning,
                });
            }
        } else if line == "}" {
            current_struct = None;
            comment.clear();
        }
    }
    structures
}

/// The defaults in the example configuration, by section and name.
fn defaults(example: &str) -> BTreeMap<String, String> {
    let (_, defaults) = example
        .split_once("# What follows are the defaults.")
        .unwrap();
    let mut section = "";
    let mut found = BTreeMap::new();
    for line in defaults.lines() {
        if let Some(name) = line.strip_prefix('[') {
            section = name.trim_end_matches(']');
        } else if let Some((name, value)) = line.split_once(" = ") {
            found.insert(format!("{section}.{name}"), value.replace('"', ""));
        }
    }
    found
}

#[test]
fn settings_are_listed() {
    let read = |file: &str| fs::read_to_string(xtask::root().join("node").join(file)).unwrap();
    let structures = settings(&read("src/config.rs"));
    let defaults = defaults(&read("node.example.toml"));
    let mut rows = String::from("| setting | default | meaning |\n| --- | --- | --- |\n");
    for setting in &structures["Config"] {
        let parts = structures.get(&setting.kind).map(Vec::as_slice);
        let parts = parts.unwrap_or_else(|| std::slice::from_ref(setting));
        for part in parts {
            let name = if std::ptr::eq(part, setting) {
                part.name.clone()
            } else {
                format!("{}.{}", setting.name, part.name)
            };
            let default = defaults.get(&name).map_or_default(String::as_str);
            writeln!(rows, "| `{name}` | {default} | {} |", part.meaning).unwrap();
        }
    }
    assert!(
        defaults
            .keys()
            .all(|name| rows.contains(&format!("`{name}`")))
    );
    compare_part("docs/configuration.md", "settings", &rows).unwrap();
}

/// The script of `docs/verifying.md` must accept the same receipts as `tally receipt verify`.
#[test]
fn a_receipt_is_checked_by_hand() {
    let folder = tempfile::tempdir().unwrap();
    for step in steps(include_str!("../../docs/verifying.md")) {
        if let Step::File { path, text } = step {
            fs::write(folder.path().join(path), text).unwrap();
        }
    }
    let golden = xtask::root().join("client/tests/golden");
    for (receipt, is_valid) in [
        ("good", true),
        ("moved", false),
        ("figures", false),
        ("lonely", false),
    ] {
        let output = Command::new("python3")
            .arg("by-hand.py")
            .arg(golden.join(format!("{receipt}.receipt")))
            .arg(golden.join("bundle/manifest-1.note"))
            .current_dir(folder.path())
            .output()
            .unwrap();
        let errors = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.success(), is_valid, "{receipt}: {errors}");
    }
}

#[test]
fn findings_are_explained() {
    let page = include_str!("../../docs/findings.md");
    let missing: Vec<&str> = caucus::FindingCode::ALL
        .into_iter()
        .map(caucus::FindingCode::as_str)
        .filter(|code| !page.contains(&format!("\n### `{code}`\n")))
        .collect();
    assert!(missing.is_empty(), "docs/findings.md lacks {missing:?}");
}
