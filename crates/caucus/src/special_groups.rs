//! The lines of a ballot that are not candidates: write-ins, abstentions, the answers to a question, and the lines that
//! the organiser has marked.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use crate::id::GroupId;
use crate::rules::{ContestRules, Group};

const ABSTENTIONS: [&str; 4] = ["abstain", "abstencion", "abstention", "abstentions"];

const IN_FAVOUR: [&str; 5] = ["yes", "si", "for", "approve", "a favor"];

const OPPOSED: [&str; 4] = ["no", "against", "reject", "en contra"];

crate::words! {
    /// What a line of a count means. The votes of every kind are in the base of a threshold.
    pub LineKind {
        /// One candidate, or one answer.
        Candidate "candidate",
        /// Several people, whose votes are not counted by name. It takes no seat, but can leave one open.
        SeveralPeople "several",
        /// It wins no seat and no delegate.
        NeverWins "never",
    }
}

/// The lines of one count that are marked as no candidates.
pub(crate) type LineKinds = BTreeMap<GroupId, LineKind>;

impl GroupId {
    /// Whether this group collects the votes for names that are not on the sheet.
    pub fn is_write_ins(&self) -> bool {
        self.without_number() == "write-ins"
    }

    /// Whether this group collects the ballots of people who abstain.
    pub fn is_abstention(&self) -> bool {
        ABSTENTIONS.contains(&self.without_number())
    }

    /// Whether this group has the votes for several people: write-ins, or `Other`.
    pub fn has_several_people(&self) -> bool {
        self.is_write_ins() || ["other", "others"].contains(&self.without_number())
    }

    /// Write-ins are not one person, and an abstention is no choice, so neither ever leads. Nor does a line that its
    /// rules mark, which an id does not show.
    pub fn can_lead(&self) -> bool {
        !self.is_write_ins() && !self.is_abstention()
    }

    /// An id may begin with its position on the paper: `01-yes`.
    fn without_number(&self) -> &str {
        let parts = self.as_str().split_once('-');
        let parts = parts.filter(|(number, _)| number.bytes().all(|it| it.is_ascii_digit()));
        parts.map_or(self.as_str(), |(_, rest)| rest)
    }
}

impl ContestRules {
    pub fn can_lead(&self, id: &GroupId) -> bool {
        id.can_lead() && self.line_kind(id) == LineKind::Candidate
    }

    /// Whether this count is a question: all lines that can lead are answers, by their ids or by their names.
    pub fn is_question(&self) -> bool {
        let mut lines = self.groups().iter().filter(|it| self.can_lead(&it.id));
        (self.award().is_none() && lines.clone().count() > 1)
            && self.method().seats() == 1
            && lines.all(|it| is_answer(it.id.without_number()) || is_answer(&it.name))
    }

    /// The answer that carries a question. `None` in a race, and if several answers are in favour.
    pub fn answer_in_favour(&self) -> Option<&Group> {
        let is_in_favour = |group: &&Group| {
            // The id decides where it can, because an amendment may change the name.
            let id = group.id.without_number();
            begins_with(if is_answer(id) { id } else { &group.name }, &IN_FAVOUR)
        };
        let mut answers = self.groups().iter().filter(is_in_favour);
        let first = answers.next().filter(|_| self.is_question());
        first.filter(|_| answers.next().is_none())
    }
}

/// Whether a line begins with an answer to a question, in English or Spanish: `Yes`, `Against the levy`, `Abstain`.
pub fn is_answer(name: &str) -> bool {
    let mut kinds = [&IN_FAVOUR[..], &OPPOSED, &ABSTENTIONS].into_iter();
    kinds.any(|answers| begins_with(name, answers))
}

fn begins_with(name: &str, answers: &[&str]) -> bool {
    let folded: String = name.to_lowercase().replace('í', "i").replace('ó', "o");
    let words = folded.split(|letter: char| !letter.is_alphanumeric());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    let mut answers = answers.iter();
    answers.any(|answer| words.starts_with(&answer.split(' ').collect::<Vec<_>>()))
}
