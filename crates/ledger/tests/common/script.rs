//! Night scripts: one command a line, with its expected outcome at the end of the line.
//!
//! ```text
//! # anything                                       a comment
//! <unit> submit <id> <counts…> <option…>           -> <outcome>      made, signed and sent
//! <unit> draft  <id> <counts…> <option…>                             made and signed, not sent
//! <unit> send   <id>                               -> <outcome>      a kept note, or one sent before
//! <unit> attest <id> <counts…, or - for a cell> <option…> -> <outcome>
//! <key>  revoke|enrol <id> <option…>               -> <outcome>
//! <unit> review <id> of=<id> accept=<codes>|take=<id>|ask|hold -> <outcome>
//! <unit> void|dispute|answer <id> of=<id> <option…> -> <outcome>
//! <unit> recanvass|recount <id> <counts…> [adopt]  -> <outcome>
//! <all, county:<id> or unit> publish|hold <id>     -> <outcome>
//! -      roster <id> add=|close=|merge=|withdraw=  -> <outcome>
//! -      close <id> [certify=<leaf of totals>]     -> <outcome>
//! -      activate <id>                             -> <outcome>
//! <unit> is                                        -> <standing> <facts…>
//! <unit> has                                       -> <records beside its head> <findings>
//! <unit> went                                      -> <leaf>:<what it did> …
//! <unit> owns                                      -> <its own leaves> entered=<leaf by operators>
//! night  is                                        -> <facts…>
//! night  certified                                 -> <by which leaf, which totals>
//! night  uncounted                                 -> <units whose first report waits>
//! night  has safeguards                                              in the first line; adds the test line
//! night  judges <rule level>                                         from the next line on
//! ```
//! A sheet is the counts of the first four groups, in both alignments, with the delegates that the
//! rules award. Options: `of=<id>` the report it corrects, `seq=<n>`, `by=<key+key>`,
//! `channel=<word>`, `voucher=<n>`, `photo`, `fewer` (a group is left out), `attendees=<n>`,
//! `earlier=<word>`, `replaces=<key>`, `role=<word>`, `unit=<unit>`, `saw=<leaf>` (with safeguards; else the newest).

mod acts;
mod descriptions;

use std::collections::BTreeMap;

use ledger::RuleLevel;
use receipt::Header;
use tlog::SignedNote;

use super::CheckedNight;
use super::election::{self, Election};
use descriptions::describe_outcome;

/// Runs a script. The panic lists the lines with another outcome than expected.
pub(crate) fn run(script: &str) {
    let election = Election::new("night");
    let mut stage = ScriptStage {
        night: CheckedNight::of(&election),
        election,
        notes: BTreeMap::new(),
    };
    let mut mismatches = Vec::new();
    for (number, line) in (1..).zip(script.lines()) {
        let line = line.split('#').next().unwrap().trim();
        if line.is_empty() {
            continue;
        }
        let (command, expected) = match line.split_once("->") {
            Some((command, expected)) => (command.trim(), Some(expected.trim())),
            None => (line, None),
        };
        let found = stage.play(command);
        if found.as_deref() != expected {
            let found = found.unwrap_or_default();
            mismatches.push(format!("line {number}: {command}\n    -> {found}"));
        }
    }
    assert!(
        mismatches.is_empty(),
        "these lines had another outcome:\n{}",
        mismatches.join("\n")
    );
}

struct ScriptStage {
    night: CheckedNight,
    election: Election,
    /// Notes by unit and id.
    notes: BTreeMap<(String, String), SignedNote>,
}

/// The words of a line after subject and act.
struct Words<'s> {
    id: &'s str,
    counts: Vec<&'s str>,
    flags: Vec<&'s str>,
    options: BTreeMap<&'s str, &'s str>,
}

impl<'s> Words<'s> {
    fn of(words: &[&'s str]) -> Self {
        let (id, rest) = words
            .split_first()
            .map_or(("", words), |(id, rest)| (*id, rest));
        let is_count = |word: &&&str| **word == "-" || word.bytes().all(|b| b.is_ascii_digit());
        Self {
            id,
            counts: rest.iter().filter(is_count).copied().collect(),
            flags: rest
                .iter()
                .filter(|word| !word.contains('='))
                .copied()
                .collect(),
            options: rest
                .iter()
                .filter_map(|word| word.split_once('='))
                .collect(),
        }
    }

    fn option(&self, name: &str) -> Option<&'s str> {
        self.options.get(name).copied()
    }

    fn signers(&self, default: &str) -> Vec<String> {
        self.option("by")
            .unwrap_or(default)
            .split('+')
            .map(str::to_string)
            .collect()
    }
}

impl ScriptStage {
    /// The header of a note. Its id is made from the subject and the id in the script.
    fn header(&self, subject: &str, words: &Words<'_>) -> Header {
        self.election.header(&format!("{subject} {}", words.id))
    }

    fn play(&mut self, command: &str) -> Option<String> {
        let words: Vec<&str> = command.split_whitespace().collect();
        let [subject, act, rest @ ..] = words.as_slice() else {
            panic!("a line needs a subject and an act: `{command}`");
        };
        let words = Words::of(rest);
        match *act {
            "is" if *subject == "night" => Some(self.describe_counts()),
            "has" if *subject == "night" => {
                self.election = Election::with_safeguards("night");
                self.night = CheckedNight::of(&self.election);
                None
            }
            "uncounted" => Some(self.describe_uncounted()),
            "certified" => Some(self.describe_certification()),
            "judges" => {
                self.night
                    .raise_level(RuleLevel::new(words.id.parse().unwrap()));
                None
            }
            "is" => Some(self.describe_standing(subject)),
            "has" => Some(self.describe_records(subject)),
            "went" => Some(self.describe_trail(subject)),
            "owns" => Some(self.describe_own_leaves(subject)),
            "send" => {
                let note = self.notes[&((*subject).to_string(), words.id.to_string())].clone();
                Some(self.send(&note))
            }
            act => {
                let note = self.note(subject, act, &words);
                let reply = (act != "draft").then(|| self.send(&note));
                // Do not store a refused note: a later line can use its id for another one.
                if !reply
                    .as_ref()
                    .is_some_and(|reply| reply.starts_with("refused"))
                {
                    self.notes
                        .insert(((*subject).to_string(), words.id.to_string()), note);
                }
                reply
            }
        }
    }

    fn send(&mut self, note: &SignedNote) -> String {
        let outcome = self.night.apply(&election::note_command(note));
        describe_outcome(&outcome)
    }
}
