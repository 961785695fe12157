//! Records a night of `tally rehearse`: safeguards, five contests on two kinds of sheets, two seats, a threshold,
//! national delegates, a partial count, an amendment, and an added precinct with telephone codes.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use anyhow::{Context, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tests::ports;
use tests::programs;

use super::files::{self, write_json};
use crate::cards::Cards;
use crate::certification;
use crate::embargo::{as_publishers, publish_all};
use crate::night::{json_of, tally_in};

const CONTESTS: &str = "\
contest,name,candidate,seats,needs,delegates,delegate threshold,blank ballots
governor,Governor,Ana Pena,,,,,
governor,Governor,Jo Park,,,,,
house,House district 12,Bo Best,,,,,
house,House district 12,Li Wu,,,,,
board,Party board,Di Ash,2,,,,
board,Party board,Cy Yew,,,,,
board,Party board,Ed Oak,,,,,
levy,Renew the library levy?,Yes/No,,two thirds,,,
president,President,Sam Fir,,,10,15%,no
president,President,Ida Bay,,,,,
president,President,Max Box,,,,,
";

const PRECINCTS: &str = "\
county,precinct,contests
Alder,Library,governor house board levy president
Alder,Mill,governor board levy president
Birch,School,governor house board levy president
";

/// The unit whose chair's card and correction are stored.
const UNIT: &str = "alder-library";

/// The unit without the contest `house`.
const MILL: &str = "alder-mill";

/// The commands whose answers are stored.
const STORED_COMMANDS: [&str; 10] = [
    "results",
    "results --unreleased --contest governor",
    "results --unreleased --contest house",
    "results --unreleased --contest board",
    "results --unreleased --contest levy",
    "results --unreleased --contest president",
    "outlook --contest house",
    "outlook --contest president",
    "trace alder-library",
    "trace birch-barn",
];

/// When the public sees figures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Publication {
    AtOnce,
    /// The night is stored before the embargo ends.
    UnderEmbargo,
    /// The embargo has ended, and the publishers have closed and certified the night.
    Certified,
}

pub(super) fn record(night: &Path, publication: Publication) -> anyhow::Result<()> {
    fs::create_dir(night)?;
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let rehearsal = Rehearsal::start(folder, publication)?;
    check_rules(folder)?;
    if publication == Publication::AtOnce {
        publish_all(tally_in(folder)?)?;
    }
    change_election(folder)?;
    for (unit, votes) in [(UNIT, 101), (MILL, 52), ("birch-school", 73)] {
        fs::write(folder.join("sheet.toml"), sheet(unit, votes))?;
        let words = format!("submit sheet.toml --yes --key election/chairs/{unit}.key");
        json_of(tally_in(folder)?.args(words.split(' ')))?;
        if publication == Publication::Certified {
            let words = format!("attest sheet.toml --yes --key election/chairs/{unit}.s.key");
            json_of(tally_in(folder)?.args(words.split(' ')))?;
        }
    }
    if publication == Publication::Certified {
        publish_all(tally_in(folder)?)?;
        as_publishers(tally_in(folder)?, &["close", "--reason", "all is counted"])?;
        as_publishers(tally_in(folder)?, &["certify"])?;
    }
    let answers = files::write_answers(folder, &STORED_COMMANDS, night)?;
    check_answers(&answers, publication)?;
    fs::write(night.join("sheet.toml"), sheet(UNIT, 110))?;
    let cards = Cards {
        chair: files::chair_card(folder, UNIT)?,
        staff: Vec::new(),
        waiting: BTreeMap::new(),
    };
    write_json(&night.join("cards.json"), &cards)?;
    drop(rehearsal);
    files::pack(folder, night)
}

/// A running `tally rehearse`. Dropping it stops the nodes.
#[derive(Debug)]
struct Rehearsal(Child);

impl Rehearsal {
    /// Returns when the nodes take reports.
    fn start(folder: &Path, publication: Publication) -> anyhow::Result<Self> {
        fs::write(folder.join("contests.csv"), CONTESTS)?;
        fs::write(folder.join("precincts.csv"), PRECINCTS)?;
        let mut tally = Command::new(programs::path("tally")?);
        tally
            .args(["rehearse", "precincts.csv", "--contests", "contests.csv"])
            .args(["--partial-contest", "house"])
            .args(["--out", "election", "--yes", "--json", "--base-port"])
            .arg(ports::reserve_range()?.to_string());
        if publication == Publication::AtOnce {
            tally.arg("--no-embargo");
        } else {
            tally.args(["--embargo", "--first-results", "2099-01-31 9:00 PM -06:00"]);
        }
        let mut rehearsal = Self(tally.current_dir(folder).stdout(Stdio::piped()).spawn()?);
        let output = rehearsal.0.stdout.as_mut().context("read the output")?;
        let mut welcome = String::new();
        BufReader::new(output).read_line(&mut welcome)?;
        ensure!(
            welcome.contains("tally.rehearsal/v1"),
            "the rehearsal did not start: {welcome}"
        );
        Ok(rehearsal)
    }
}

impl Drop for Rehearsal {
    fn drop(&mut self) {
        if kill_process(Pid::from_child(&self.0), Signal::TERM).is_ok()
            && let Err(error) = self.0.wait()
        {
            eprintln!("stop the rehearsal: {error}");
        }
    }
}

/// Writes the leaves `amend`, `roster` and `vouchers`.
fn change_election(folder: &Path) -> anyhow::Result<()> {
    let mut amend = tally_in(folder)?;
    amend
        .args(["election", "amend", "--yes", "--reason", "late changes"])
        .args(["--contest", "governor", "--add-candidate", "Al Elm"])
        .args(["--rename-candidate", "Ana Pena=Ana Peña"])
        .args(["--key", "election/keys/authority/A1.key"])
        .args(["--key", "election/keys/authority/A2.key"]);
    json_of(&mut amend)?;
    let mut add = tally_in(folder)?;
    add.args(["roster", "add", "birch-barn", "--yes", "--name", "Barn"])
        .args(["--county", "birch", "--sheet", "common"])
        .args(["--print-cards", "barn.pdf", "--reason", "a new hall"])
        .args(["--key", "election/keys/registrar/registrar-1.key"])
        .args(["--key", "election/keys/registrar/registrar-2.key"]);
    json_of(&mut add).map(drop)
}

/// The rehearsal must have written each kind of rule that the night is stored for, and apply the newest rule level.
fn check_rules(folder: &Path) -> anyhow::Result<()> {
    let rules = fs::read_to_string(folder.join("election/bundle/rules.txt"))?;
    for start in [
        "safeguards",
        "seats 2",
        "needs at-least 2/3",
        "delegates at-large 10",
        "partial",
        "without rejected",
    ] {
        let is_present = rules.lines().any(|line| line.starts_with(start));
        ensure!(is_present, "the rules have no line `{start}`:\n{rules}");
    }
    let levels = &json_of(tally_in(folder)?.args(["cluster", "status"]))?["rules"];
    ensure!(
        levels["level"].as_u64() >= Some(3) && levels["level"] == levels["known"],
        "the nodes apply an old rule level: {levels}"
    );
    Ok(())
}

/// One candidate of each contest gets `votes`, and the other rows share 40 ballots. The board has two marks.
fn sheet(unit: &str, votes: u64) -> String {
    let house = format!(
        "[groups.house]
01-best = {{ votes = 30 }}
02-wu = {{ votes = {votes} }}
write-ins = {{ votes = 3 }}
rejected = 7
"
    );
    format!(
        "unit = \"{unit}\"
ballots = {ballots}
[groups.governor]
01-pena = {{ votes = {votes} }}
02-park = {{ votes = 25 }}
03-elm = {{ votes = 9 }}
write-ins = {{ votes = 2 }}
rejected = 4
{house}[groups.board]
01-ash = {{ votes = {votes} }}
02-yew = {{ votes = 34 }}
03-oak = {{ votes = 20 }}
write-ins = {{ votes = 1 }}
rejected = 6
[groups.levy]
01-yes = {{ votes = 35 }}
02-no = {{ votes = {votes} }}
rejected = 5
[groups.president]
01-fir = {{ votes = {votes} }}
02-bay = {{ votes = 30 }}
03-box = {{ votes = 9 }}
write-ins = {{ votes = 1 }}
",
        ballots = votes + 40,
        house = if unit == MILL { "" } else { &house },
    )
}

/// Later builds are compared with these answers, so they must have the sheets' sums and the amended names.
fn check_answers(answers: &BTreeMap<&str, Value>, publication: Publication) -> anyhow::Result<()> {
    for (contest, row, name, votes) in [
        ("governor", 0, "Ana Peña", 226),
        ("governor", 2, "Al Elm", 27),
        ("house", 1, "Li Wu", 174),
        ("board", 1, "Cy Yew", 102),
        ("levy", 0, "Yes", 105),
    ] {
        let words = format!("results --unreleased --contest {contest}");
        let row = &answers[words.as_str()]["statewide"][row];
        ensure!(
            (&row["name"], &row["result"]) == (&json!(name), &json!(votes)),
            "{name} should have {votes} votes: {row}"
        );
    }
    // Max Box misses the threshold. The others have 226 and 90 votes.
    let national = answers["results --unreleased --contest president"]["national"].as_array();
    let delegates = national.into_iter().flatten().map(|row| &row["delegates"]);
    ensure!(
        delegates.take(3).eq(&[7, 3, 0]),
        "the delegates are {national:?}"
    );
    let is_embargoed = answers["results"]["embargoed"] == true;
    ensure!(
        is_embargoed == (publication == Publication::UnderEmbargo),
        "the results of a night {publication:?} have `embargoed` {is_embargoed}"
    );
    let is_certified = certification::is_certified(&answers["results"]);
    ensure!(
        is_certified == (publication == Publication::Certified),
        "a night {publication:?} has the results {}",
        answers["results"]
    );
    Ok(())
}
