//! Chooses the contest that a caller asks for, and names it in answers. Caches use only ids that were chosen here, so
//! a caller cannot fill them with invented ones.

use caucus::{ContestHeading, ContestId, Rules, UnitId};
use ledger::{Fault, Tables, View};
use proto::v1::ContestName;

use crate::{Core, ReadError};

/// Why a caller does not get the contest that it has named.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NotChosen {
    /// The state cannot be read.
    #[error(transparent)]
    Read(#[from] ReadError),
    /// The election has other contests.
    #[error("the election has no contest `{asked}`; its contests are {known}")]
    Unknown { asked: String, known: String },
    /// The election asks one question, which has no id.
    #[error("the election has no contest `{asked}`; it has only one, so name none")]
    OnlyOne { asked: String },
}

/// The longest id that a refusal repeats. No valid id is as long.
const LONGEST_REPEATED: usize = 40;

/// The contest with the id or name `asked`, or the first if `asked` is empty. `None` in an election without contests.
pub(crate) fn choose(core: &Core, asked: &str) -> Result<Option<ContestId>, NotChosen> {
    let rules = core.read_here(|_, tables| View::new(tables).shared_rules());
    among(rules.map_err(ReadError::from)?.as_deref(), asked)
}

/// Like [`choose`], but an empty `asked` means all contests.
pub(crate) fn choose_if_named(core: &Core, asked: &str) -> Result<Option<ContestId>, NotChosen> {
    if asked.is_empty() {
        return Ok(None);
    }
    choose(core, asked)
}

fn among(rules: Option<&Rules>, asked: &str) -> Result<Option<ContestId>, NotChosen> {
    let parts = rules.into_iter().flat_map(Rules::parts);
    let ids = parts.filter_map(Rules::contest).map(|contest| contest.id);
    let named = rules
        .and_then(|it| it.part_named(asked)?.contest())
        .map(|it| it.id);
    let found = if asked.is_empty() {
        ids.clone().next()
    } else {
        named
    };
    if found.is_some() || asked.is_empty() {
        return Ok(found);
    }
    let asked = asked.chars().take(LONGEST_REPEATED);
    let asked = asked.flat_map(char::escape_debug).collect();
    let known: Vec<String> = ids.map(|id| id.to_string()).collect();
    Err(match known.join(", ") {
        known if known.is_empty() => NotChosen::OnlyOne { asked },
        known => NotChosen::Unknown { asked, known },
    })
}

/// The contest of an answer, and the others. All are empty in an election without contests.
#[derive(Debug, Clone, Default)]
pub(crate) struct ContestNames {
    /// Empty for an answer about all contests.
    pub(crate) own: ContestName,
    pub(crate) others: Vec<ContestName>,
}

impl ContestNames {
    /// The names for an answer that is read from `view`.
    pub(crate) fn read<T: Tables>(view: &View<'_, T>) -> Result<Self, Fault> {
        let mut names = Self::default();
        let rules = view.of_contest(None).shared_rules()?;
        let parts = rules.iter().flat_map(|rules| rules.parts());
        for contest in parts.filter_map(Rules::contest) {
            if Some(contest.id) == view.contest() {
                names.own = name(contest);
            } else {
                names.others.push(name(contest));
            }
        }
        Ok(names)
    }
}

pub(crate) fn name(contest: &ContestHeading) -> ContestName {
    ContestName {
        id: contest.id.to_string(),
        name: contest.name.clone(),
    }
}

/// The contests on a unit's sheet, also if the unit was closed or merged. `view` must show the whole election.
pub(crate) fn of_unit<T: Tables>(view: &View<'_, T>, id: &UnitId) -> Result<Vec<ContestId>, Fault> {
    let rules = view.shared_rules()?.filter(|rules| rules.has_contests());
    let Some(rules) = rules else {
        return Ok(Vec::new());
    };
    let roster = view.shared_roster()?;
    let sheet = match roster.as_ref().and_then(|roster| roster.unit(id)) {
        Some(unit) => Some(rules.of_unit(unit)),
        None => view.unit(id)?.map(|closed| rules.of_unit(&closed.unit)),
    };
    let parts = sheet.into_iter().flat_map(Rules::parts);
    Ok(parts.filter_map(Rules::contest).map(|it| it.id).collect())
}
