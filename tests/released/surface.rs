//! The names that other programs use: commands, flags, exit codes, variables, settings, wire fields, metrics and HTTP
//! routes. A build may add names, and must keep those of the newest release, which has all older ones.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use anyhow::{Context, ensure};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::release::{Release, read_json};
use super::wire::members_by_definition;
use tests::help::{Help, flags_by_command};

const PROGRAMS: [&str; 3] = ["tally", "tally-node", "tally-witness"];

#[test]
fn surface_keeps_commands_settings_and_wire_fields_of_every_release() -> anyhow::Result<()> {
    let newest = Release::all().pop().context("no release")?;
    Surface::current()?.check_keeps(&newest)
}

/// The contents of `surface.json`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Surface {
    cli: BTreeMap<String, BTreeSet<String>>,
    exit_codes: BTreeMap<String, BTreeSet<String>>,
    /// Names with their types. Only a running node lists them.
    pub(super) metrics: BTreeSet<String>,
    settings: BTreeSet<String>,
    variables: BTreeSet<String>,
    wire: BTreeMap<String, BTreeSet<String>>,
}

impl Surface {
    /// The surface of this build, without its metrics.
    pub(super) fn current() -> anyhow::Result<Self> {
        let mut surface = Self {
            settings: settings()?,
            wire: members_by_definition()?,
            ..Self::default()
        };
        for program in PROGRAMS {
            let help = Help::of(program, &[])?;
            let codes = help.names_below("Exit codes");
            surface.exit_codes.insert(program.to_owned(), codes);
            surface.variables.extend(help.names_below("Environment"));
            surface.cli.extend(flags_by_command(program, &[])?);
        }
        surface.variables.retain(|name| name.starts_with("TALLY_"));
        Ok(surface)
    }

    pub(super) fn of(release: &Release) -> anyhow::Result<Self> {
        read_json(&release.folder.join("surface.json"))
    }

    /// Fails if a name of the release is missing. `restart.rs` checks metrics and routes.
    pub(super) fn check_keeps(&self, release: &Release) -> anyhow::Result<()> {
        check_kept(release, &Self::of(release)?.names(), &self.names())
    }

    fn names(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for (kind, owners) in [
            ("command", &self.cli),
            ("exit codes of", &self.exit_codes),
            ("definition", &self.wire),
        ] {
            for (owner, parts) in owners {
                names.insert(format!("{kind} {owner}"));
                names.extend(parts.iter().map(|part| format!("{kind} {owner}: {part}")));
            }
        }
        // The nodes' own protocol is no promise. The tests of an upgrade guard it.
        names.retain(|name| !name.starts_with("definition tally.raft."));
        names.extend(self.settings.iter().map(|name| format!("setting {name}")));
        names.extend(self.variables.iter().map(|name| format!("variable {name}")));
        names
    }
}

/// Fails with the released names that are not among the current ones.
pub(super) fn check_kept(
    release: &Release,
    released: &BTreeSet<String>,
    current: &BTreeSet<String>,
) -> anyhow::Result<()> {
    let folder = release.folder.display();
    ensure!(!released.is_empty(), "`{folder}` lists no names");
    let missing: Vec<&String> = released.difference(current).collect();
    ensure!(
        missing.is_empty(),
        "this build lacks names that `{folder}` lists: {missing:#?}"
    );
    Ok(())
}

/// The names and types in a page of Prometheus metrics.
pub(super) fn metric_names(page: &str) -> BTreeSet<String> {
    let types = page.lines().filter_map(|line| line.strip_prefix("# TYPE "));
    types.map(str::to_owned).collect()
}

/// The routes of an `OpenAPI` document with their parameters, and the fields of its schemas.
pub(super) fn route_names(document: &Value) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for (path, methods) in fields(&document["paths"]) {
        for (method, route) in fields(methods) {
            names.insert(format!("{method} {path}"));
            for parameter in route["parameters"].as_array().into_iter().flatten() {
                names.insert(format!("{method} {path}: {}", parameter["name"]));
            }
        }
    }
    for (name, schema) in fields(&document["components"]["schemas"]) {
        let properties = fields(&schema["properties"]);
        names.extend(properties.map(|(field, _)| format!("schema {name}: {field}")));
    }
    names
}

fn fields(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

/// The settings of a node. `ops/manual.rs` checks that this table of the manual follows from the code.
fn settings() -> anyhow::Result<BTreeSet<String>> {
    let page = fs::read_to_string(xtask::root().join("docs/configuration.md"))?;
    let table = page.lines().take_while(|line| *line != "<!-- end -->");
    let names = table.filter_map(|row| row.strip_prefix("| `")?.split('`').next());
    Ok(names.map(str::to_owned).collect())
}
