//! What the authority may change after it has signed an election: names, the title, the telephone number, one more
//! group, and a precinct's district. Ids, the form and the arithmetic never change.
//!
//! The ledger decides when a group may still be added, and a precinct moved.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::id::{ContestId, CountyId, DistrictId, GroupId, UnitId};
use crate::line_reader::parse_name;
use crate::roster::Roster;
use crate::rules::{ContestRules, ElectionRules, SheetRules};
use crate::telephone::Telephone;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Edit {
    subject: EditSubject,
    // INVARIANT: a telephone number if that is the subject, otherwise a name or the district.
    text: String,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
pub enum EditSubject {
    /// A group that the rules do not have yet.
    #[display("new candidate {_0}")]
    NewGroup(GroupId),
    #[display("county {_0}")]
    County(CountyId),
    #[display("the district of precinct {_0}")]
    District(UnitId),
    /// A group's name. With the row of a contest, that contest's name.
    #[display("candidate {_0}")]
    Group(GroupId),
    #[display("the telephone number")]
    Telephone,
    #[display("the title")]
    Title,
    #[display("precinct {_0}")]
    Unit(UnitId),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AppliedEdit {
    pub edit: Edit,
    /// `None` for a new group, and for the first telephone number.
    pub replaced_text: Option<String>,
}

impl Edit {
    /// `None` if the text is not a name, or for the telephone not a number. A move needs [`Self::to_district`].
    pub fn new(subject: EditSubject, text: &str) -> Option<Self> {
        let text = if subject == EditSubject::Telephone {
            Telephone::parse(text)?.to_string()
        } else {
            parse_name(text)?
        };
        let is_move = matches!(subject, EditSubject::District(_));
        (!is_move).then_some(Self { subject, text })
    }

    /// Moves a precinct to another district. It needs the rule line `level 4`.
    pub fn to_district(unit: UnitId, district: &DistrictId) -> Self {
        Self {
            subject: EditSubject::District(unit),
            text: district.to_string(),
        }
    }

    pub const fn subject(&self) -> &EditSubject {
        &self.subject
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Changes the rules or the roster. `earlier` are all edits before this one. After an error nothing has changed.
    pub fn apply(
        &self,
        rules: &mut ElectionRules,
        roster: &mut Roster,
        earlier: &[AppliedEdit],
    ) -> Result<AppliedEdit, String> {
        let text = self.text();
        if let Some(owner) = self.group_with_same_name(rules, earlier, fold_name) {
            let kind = rules.group(owner).map_or("contest", |_| "candidate");
            return Err(format!("`{text}` is or was the name of {kind} `{owner}`"));
        }
        let before = match &self.subject {
            EditSubject::NewGroup(id) => rules.add_group(id, text).map(|()| None)?,
            EditSubject::County(id) => Some(roster.rename_county(id, text)?),
            EditSubject::Group(id) => Some(rules.rename_group(id, text)?),
            EditSubject::Telephone => rules.replace_telephone(Telephone::parse(text)),
            EditSubject::Title => Some(rules.replace_title(text)),
            EditSubject::Unit(id) => Some(roster.rename_unit(id, text)?),
            EditSubject::District(_) if rules.rule_level() == 0 => {
                let what = "a precinct can move only in an election that this release has made with safeguards";
                return Err(what.into());
            }
            EditSubject::District(id) => {
                let district = DistrictId::parse(text).map_err(|error| error.to_string())?;
                roster.move_unit(id, &district)?
            }
        };
        if before.as_deref() == Some(text) {
            return Err(format!("{} is `{text}` already", self.subject));
        }
        Ok(AppliedEdit {
            edit: self.clone(),
            replaced_text: before,
        })
    }

    /// Another group that has or had the name which this edit gives to a group. Names are the same if `fold` makes them
    /// equal. Former names count, because three edits could otherwise exchange the votes of two candidates.
    /// With contests a group is compared with those of its contest, and a contest with the other contests.
    pub fn group_with_same_name<'a, K: PartialEq>(
        &self,
        rules: &'a ElectionRules,
        earlier: &'a [AppliedEdit],
        fold: impl Fn(&str) -> K,
    ) -> Option<&'a GroupId> {
        let group = self.subject.group()?;
        let folded = fold(&self.text);
        let current = sibling_names(rules, group);
        let former = earlier
            .iter()
            .filter_map(|it| it.edit.subject.group().zip(it.replaced_text.as_ref()));
        let former = former.filter(|(id, _)| current.iter().any(|(peer, _)| peer == id));
        let mut names = current.iter().copied().chain(former);
        names.find_map(|(id, name)| (id != group && fold(name) == folded).then_some(id))
    }
}

/// The rows whose names must differ from that of `row`, with their names.
fn sibling_names<'a>(rules: &'a ElectionRules, row: &GroupId) -> Vec<(&'a GroupId, &'a String)> {
    let contest_rules = match ContestId::parse_row(row).filter(|_| rules.has_contests()) {
        None => rules.only_contest(),
        Some((_, None)) => {
            let contests = rules.contests_in_order();
            return contests.filter_map(ContestRules::contest_row).collect();
        }
        Some((contest, Some(_))) => rules.contest_rules(contest),
    };
    let rows = rules.groups().iter().filter_map(|entry| {
        let group = contest_rules?.group(&contest_rules?.group_in_contest(&entry.id)?)?;
        Some((&entry.id, &group.name))
    });
    rows.collect()
}

/// A name without spaces, punctuation, joiners and the case of ASCII letters. All nodes must agree on it, so it uses no
/// table of Unicode.
fn fold_name(name: &str) -> String {
    let is_letter = |character: &char| {
        character.is_ascii_alphanumeric()
            || !matches!(character, '\0'..='\u{7f}' | '\u{2000}'..='\u{206f}')
    };
    let letters = name.chars().filter(is_letter);
    letters.map(|it| it.to_ascii_lowercase()).collect()
}

impl EditSubject {
    pub const fn word(&self) -> &'static str {
        match self {
            Self::NewGroup(_) => "add",
            Self::County(_) => "county",
            Self::District(_) => "district",
            Self::Group(_) => "group",
            Self::Telephone => "telephone",
            Self::Title => "title",
            Self::Unit(_) => "unit",
        }
    }

    /// The edits of a leaf ascend strictly by this. A move sorts as its precinct's name, so no leaf changes both.
    #[must_use]
    pub fn sort_key(&self) -> Self {
        if let Self::District(id) = self {
            return Self::Unit(id.clone());
        }
        self.clone()
    }

    /// The id of the group, county or unit.
    pub fn id(&self) -> Option<&str> {
        match self {
            Self::NewGroup(id) | Self::Group(id) => Some(id.as_str()),
            Self::County(id) => Some(id.as_str()),
            Self::Unit(id) | Self::District(id) => Some(id.as_str()),
            Self::Telephone | Self::Title => None,
        }
    }

    const fn group(&self) -> Option<&GroupId> {
        match self {
            Self::NewGroup(id) | Self::Group(id) => Some(id),
            Self::County(_) | Self::District(_) | Self::Telephone | Self::Title | Self::Unit(_) => {
                None
            }
        }
    }
}

impl AppliedEdit {
    /// A sentence for people. The rules say whether a renamed row is a candidate or a contest.
    pub fn in_words(&self, rules: &SheetRules) -> String {
        let Edit { subject, text } = &self.edit;
        let is_contest = |row| rules.group(row).is_none() && rules.row_name(row).is_some();
        let subject = match subject.group() {
            Some(row) if is_contest(row) => format!("contest {row}"),
            Some(_) | None => subject.to_string(),
        };
        match &self.replaced_text {
            Some(before) => format!("{subject}: `{before}` becomes `{text}`"),
            None => format!("{subject}: `{text}`"),
        }
    }
}
