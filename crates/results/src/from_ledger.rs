//! Creates a publication from a result, and the feed's changes from the ledger's. It copies the facts and decides nothing.

use std::collections::BTreeSet;
use std::sync::Arc;

use caucus::{Basis, Delegates, NationalDelegates, Part, Roster, Standing, UnitId};
use ledger::{Fault, LeafChange, Tables, UnitChange, UnitEvent, View};
use receipt::leaf::{LeafKind, Scope};

use crate::day::{Day, Moment};
use crate::feed::{ChangeKind, LoggedChange};
use crate::map::CountyMap;
use crate::publication::{Issuer, NationalRow, Publication};
use crate::{ContestResult, ElectionResult, PrecinctRow, Visibility};

/// The facts of a publication that are not in the log: who publishes, and when.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublicationInfo {
    pub issuer: Issuer,
    /// The day of the caucuses in the local calendar.
    pub day: Day,
    pub generated_at: Moment,
    pub build: String,
}

impl Publication {
    /// The publication of the state that `view` shows, with the released results. `None` before the first
    /// manifest.
    pub fn of<T: Tables>(view: &View<'_, T>, info: PublicationInfo) -> Result<Option<Self>, Fault> {
        let Some(result) = ElectionResult::read(view, Visibility::Released)? else {
            return Ok(None);
        };
        Ok(Some(Self::new(&result, result.read_rows(view)?, info)))
    }

    /// `result` must be the released one, and `rows` its own.
    pub fn new(result: &ElectionResult, rows: Vec<PrecinctRow>, info: PublicationInfo) -> Self {
        let state = &result.state;
        let roster = result.roster.without_test_line();
        let rows = rows.into_iter().zip(result.units());
        let rows = rows.filter(|(_, unit)| !unit.is_test_line);
        let sums = Basis::ALL.map(|basis| {
            let mut sums = result.sums(basis).into_owned();
            sums.counties.retain(|id, _| roster.county(id).is_some());
            (basis, sums)
        });
        let contest = result.only_contest();
        let national = Basis::ALL.into_iter();
        let national = national.filter_map(|basis| Some((basis, national_rows(contest?, basis)?)));
        let delegates = contest.and_then(|it| it.ranking()?.delegates());
        let parts = delegates.into_iter().flat_map(|it| &it.parts);
        let in_doubt = parts.map(|(part, it)| (part_id(part), it.in_doubt));
        let certification = state.certification;
        Self {
            election: state.election.clone(),
            title: result.rules.title().to_owned(),
            mode: state.kind,
            issuer: info.issuer,
            day: info.day,
            generated_at: info.generated_at,
            build: info.build,
            rules_hash: state.rules_hash,
            log_head: state.log_head,
            withdrawn_groups: result.withdrawn.clone(),
            units: rows.map(|(it, _)| it.row).collect(),
            removed_units: result.removed_units().cloned().collect(),
            national_delegates: national.collect(),
            national_in_doubt: in_doubt.filter(|(_, it)| *it > Delegates::ZERO).collect(),
            official: result.official,
            certified_at: certification.and_then(|it| Moment::from_unix(it.signed_at.get())),
            results: sums.into(),
            outcomes: result.announcements().cloned().collect(),
            county_map: CountyMap::of(&state.whole_roster).ok(),
            roster: Arc::new(roster),
            rules: (*result.rules).clone(),
        }
    }

    /// The delegates of a count that no group has.
    pub(crate) fn open_national_delegates(&self) -> Option<u64> {
        let rows = self.national_delegates.get(&Basis::Reported)?.iter();
        let assigned_count: u64 = rows.map(|it| it.delegates.get()).sum();
        let rule = self.rules.only_contest()?.delegate_rule_of_count()?;
        Some(rule.total().get().saturating_sub(assigned_count))
    }
}

/// The delegates of every group in every part, in the order of the rules. `None` if the rules have none on this basis.
fn national_rows(contest: &ContestResult, basis: Basis) -> Option<Vec<NationalRow>> {
    let rules = &contest.contest_rules;
    let delegates = match basis {
        Basis::Reported => contest.ranking().and_then(|it| it.delegates().cloned()),
        // A count has nothing to recompute.
        Basis::Recomputed if rules.award().is_none() => return None,
        Basis::Recomputed | Basis::Verified => {
            caucus::allocate_national(rules, contest.sums(basis), &contest.decisions)
        }
    };
    let mut allocations = delegates.iter().flat_map(NationalDelegates::allocations);
    let mut rows = Vec::new();
    for (part, _) in rules.national_rule()?.parts() {
        let seats = allocations.next();
        rows.extend(rules.groups().iter().map(|group| NationalRow {
            category: part_id(&part),
            group: group.id.clone(),
            delegates: seats.map_or_default(|it| it.seats_of(&group.id)),
        }));
    }
    Some(rows)
}

/// Data files name a district by its id alone.
fn part_id(part: &Part) -> String {
    match part {
        Part::District(id) => id.to_string(),
        Part::Seats | Part::AtLarge | Part::PartyLeaders => part.to_string(),
    }
}

/// Converts the ledger's changes into those of the feed. A leaf about a county, or about everything, changes
/// each unit of its scope. The test line is left out; `roster` must not have it.
pub fn feed_changes(changes: &[LeafChange], roster: &Roster) -> Vec<LoggedChange> {
    let is_precinct = |id: &UnitId| !id.is_canary() || roster.unit(id).is_some();
    let mut entries = Vec::new();
    for change in changes {
        let entry = |unit: &UnitId, kind| LoggedChange {
            leaf: change.leaf.index,
            unit: unit.clone(),
            kind,
            time: change.signed_at.unwrap_or_default().get(),
        };
        for unit in change.units.iter().filter(|it| is_precinct(&it.unit)) {
            let kinds = change_kinds(unit).into_iter();
            entries.extend(kinds.map(|kind| entry(&unit.unit, kind)));
        }
        let Some(scope) = &change.scope else { continue };
        // Only a publish and a hold have a scope.
        let kind = if change.kind == LeafKind::Publish {
            ChangeKind::Released
        } else {
            ChangeKind::Withheld
        };
        let units = roster.units().filter(|unit| match scope {
            Scope::All => true,
            Scope::County(county) => roster.is_in_county(unit, county),
            // The ledger lists this change with its unit.
            Scope::Unit(_) => false,
        });
        entries.extend(units.map(|unit| entry(&unit.id, kind)));
    }
    entries
}

/// The changes of one unit by a leaf, as the feed names them.
pub fn change_kinds(change: &UnitChange) -> BTreeSet<ChangeKind> {
    let events = change.events.iter().filter_map(|event| kind_of(*event));
    let standing = standing_change(change.before.standing, change.after.standing);
    events.chain(standing).collect()
}

fn standing_change(before: Standing, after: Standing) -> Option<ChangeKind> {
    if before == after {
        return None;
    }
    match after {
        Standing::NotReported => None,
        Standing::ReportedOnce => Some(ChangeKind::Received),
        Standing::Confirmed => Some(ChangeKind::Verified),
        Standing::UnderReview => Some(ChangeKind::Held),
    }
}

/// The kind of an event in the feed. `None` for events about keys and for questions of headquarters, which the
/// feed does not show.
fn kind_of(event: UnitEvent) -> Option<ChangeKind> {
    match event {
        UnitEvent::Reported | UnitEvent::Promoted => Some(ChangeKind::Report),
        UnitEvent::Corrected => Some(ChangeKind::Correction),
        UnitEvent::Rival => Some(ChangeKind::Rival),
        UnitEvent::Taken => Some(ChangeKind::Take),
        UnitEvent::Voided => Some(ChangeKind::Void),
        UnitEvent::Disputed => Some(ChangeKind::Disputed),
        UnitEvent::Answered => Some(ChangeKind::Answered),
        UnitEvent::Recanvassed => Some(ChangeKind::Recanvassed),
        UnitEvent::Recounted => Some(ChangeKind::Recounted),
        UnitEvent::Adopted | UnitEvent::CellsCorrected => Some(ChangeKind::Adopt),
        UnitEvent::Released => Some(ChangeKind::Released),
        UnitEvent::Withheld => Some(ChangeKind::Withheld),
        UnitEvent::Added | UnitEvent::Closed | UnitEvent::Merged | UnitEvent::Joined => {
            Some(ChangeKind::Roster)
        }
        UnitEvent::Superseded
        | UnitEvent::Stray
        | UnitEvent::Trial
        | UnitEvent::Repeated
        | UnitEvent::Attested
        | UnitEvent::Accepted
        | UnitEvent::Asked
        | UnitEvent::HeldByReview
        | UnitEvent::Enrolled
        | UnitEvent::Revoked
        | UnitEvent::Doubted
        | UnitEvent::Compared => None,
    }
}
