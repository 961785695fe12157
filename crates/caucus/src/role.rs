//! The lines of a ballot that are not candidates: write-ins, abstentions, and the answers to a question.

use alloc::string::String;
use alloc::vec::Vec;

use crate::id::GroupId;
use crate::rules::Rules;

const ABSTENTIONS: [&str; 4] = ["abstain", "abstencion", "abstention", "abstentions"];

const ANSWERS: [&str; 9] = [
    "yes",
    "no",
    "si",
    "for",
    "against",
    "approve",
    "reject",
    "a favor",
    "en contra",
];

impl GroupId {
    /// Whether this group collects the votes for names that are not on the sheet.
    pub fn is_write_ins(&self) -> bool {
        self.without_number() == "write-ins"
    }

    /// Whether this group collects the ballots of people who abstain.
    pub fn is_abstention(&self) -> bool {
        ABSTENTIONS.contains(&self.without_number())
    }

    /// Write-ins are not one person, and an abstention is no choice, so neither ever leads.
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

impl Rules {
    /// Whether this count is a question: all lines that can lead are answers, by their ids or by their names.
    pub fn is_question(&self) -> bool {
        let mut lines = self.groups().iter().filter(|it| it.id.can_lead());
        (self.award().is_none() && !self.has_contests() && lines.clone().count() > 1)
            && lines.all(|it| is_answer(it.id.without_number()) || is_answer(&it.name))
    }
}

/// Whether a line begins with an answer to a question, in English or Spanish: `Yes`, `Against the levy`, `Abstain`.
pub fn is_answer(name: &str) -> bool {
    let plain: String = name.to_lowercase().replace('í', "i").replace('ó', "o");
    let words = plain.split(|letter: char| !letter.is_alphanumeric());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    let mut answers = ANSWERS.iter().chain(&ABSTENTIONS);
    answers.any(|answer| words.starts_with(&answer.split(' ').collect::<Vec<_>>()))
}
