//! The party's decision on a tie or on open delegates, as the authority records it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use caucus::{
    ContestId, ElectionRules, GroupId, LineError, MAX_DELEGATES, MAX_GROUPS, Part, Ruling,
    SheetRules, list_in_words,
};

use super::field::{Field, fields};
use super::header::{Header, StatedReason};
use crate::lines::{self, Lines};

/// ```text
/// [contest <contest>]                                   exactly if the election has contests
/// part <seats|at-large|leaders|district <district>>
/// among <group>                                         any number, ascending
/// give <group> <number>                                 one or more, ascending
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartyRuling {
    pub header: Header,
    pub contest: Option<ContestId>,
    pub ruling: Ruling,
    pub reason: StatedReason,
}

impl PartyRuling {
    /// `The party ruled on 1 seat, for which Ash and Elm are tied, and gave 1 to Elm`.
    pub fn in_words(&self, rules: &ElectionRules) -> String {
        let rules: &SheetRules = rules.rules_of(self.contest).map_or(rules, |it| it);
        let share = |(id, count): (&GroupId, &u64)| {
            format!("{count} to {}", rules.row_name(id).unwrap_or(id.as_str()))
        };
        let shares: Vec<String> = self.ruling.shares.iter().map(share).collect();
        let shares = list_in_words(&shares, "and");
        let question = self.ruling.question().in_words(rules);
        format!("The party ruled on {question}, and gave {shares}")
    }
}

fields!(PartyRuling: contest, ruling, reason);

impl Field for Option<ContestId> {
    fn read(lines: &mut Lines<'_>, keyword: &str) -> Result<Self, LineError> {
        lines.optional(keyword, "<contest>", ContestId::parse)
    }

    fn write(&self, keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.map_or(Ok(()), |id| writeln!(f, "{keyword} {id}"))
    }
}

impl Field for Ruling {
    fn read(lines: &mut Lines<'_>, _keyword: &str) -> Result<Self, LineError> {
        let part = lines.value("part", "<seats|at-large|leaders|district ID>", Part::parse)?;
        let among = lines.sorted_list("among", "<group>", MAX_GROUPS, |text| {
            Some((text, GroupId::parse(text).ok()?))
        })?;
        let shares = lines.non_empty_list("give", "<group> <number>", MAX_GROUPS, |text| {
            let [group, count] = lines::split_fields(text)?;
            let count = lines::parse_positive(count).filter(|it| *it <= MAX_DELEGATES)?;
            Some((group, (GroupId::parse(group).ok()?, count)))
        })?;
        Ok(Self {
            part,
            among,
            shares: shares.into_iter().collect(),
        })
    }

    fn write(&self, _keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "part {}", self.part)?;
        for group in &self.among {
            writeln!(f, "among {group}")?;
        }
        for (group, count) in &self.shares {
            writeln!(f, "give {group} {count}")?;
        }
        Ok(())
    }
}
