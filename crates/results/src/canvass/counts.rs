//! How many units have each state of paper, as numbers and in sentences.

use ledger::PaperState;
use serde::{Deserialize, Serialize};

use crate::with_commas;

/// How many units have each state of paper.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PaperCounts {
    /// All units.
    pub units: u64,
    /// The sum of `agrees` and `overruled`.
    pub checked: u64,
    /// The paper equals the current figures.
    pub agrees: u64,
    /// The paper differs, and a reviewer has accepted the current figures.
    pub overruled: u64,
    /// The paper differs, and no reviewer has decided.
    pub differs: u64,
    /// There is paper and no current report.
    pub only_paper: u64,
    /// Only a photograph of the sheet was compared.
    pub photograph: u64,
    /// Neither paper nor a photograph was compared.
    pub missing: u64,
}

impl PaperCounts {
    /// Whether a paper record decides the state of any unit.
    pub const fn has_paper(&self) -> bool {
        self.checked > 0 || self.differs > 0 || self.only_paper > 0
    }

    pub(super) fn add(&mut self, state: PaperState) {
        self.units += 1;
        self.checked += u64::from(state.is_checked());
        match state {
            PaperState::Differs => self.differs += 1,
            PaperState::Overruled => self.overruled += 1,
            PaperState::Agrees => self.agrees += 1,
            PaperState::OnlyPaper => self.only_paper += 1,
            PaperState::Photograph => self.photograph += 1,
            PaperState::Missing => self.missing += 1,
        }
    }

    /// One sentence about the units that agree, and one for each other state that occurs.
    pub(super) fn summary(&self) -> String {
        let mut sentences = vec![format!(
            "{} of {} {} {} with paper.",
            with_commas(&self.agrees),
            with_commas(&self.units),
            pluralise(self.units, "precinct", "precincts"),
            pluralise(self.agrees, "agrees", "agree"),
        )];
        for (count, singular, plural, suffix) in [
            (self.differs, "differs", "differ", ""),
            (
                self.overruled,
                "has",
                "have",
                " paper that reviewers overruled",
            ),
            (self.only_paper, "has", "have", " paper and no report"),
            (self.photograph, "has", "have", " only a photograph"),
            (self.missing, "is", "are", " missing"),
        ] {
            if count > 0 {
                let verb = pluralise(count, singular, plural);
                sentences.push(format!("{} {verb}{suffix}.", with_commas(&count)));
            }
        }
        sentences.join(" ")
    }
}

impl FromIterator<PaperState> for PaperCounts {
    fn from_iter<I: IntoIterator<Item = PaperState>>(states: I) -> Self {
        let mut counts = Self::default();
        for state in states {
            counts.add(state);
        }
        counts
    }
}

pub(super) const fn pluralise(
    count: u64,
    singular: &'static str,
    plural: &'static str,
) -> &'static str {
    if count == 1 { singular } else { plural }
}
