//! Creates a publication from the ledger. It copies the facts and decides nothing.

use std::collections::BTreeSet;
use std::sync::Arc;

use caucus::{Basis, ContestRules, NationalDelegates, Results, Roster, Standing, UnitId};
use ledger::{Fault, LeafChange, Tables, UnitChange, UnitEvent, View};
use receipt::leaf::{LeafKind, Scope};

use crate::announcement::Announcement;
use crate::day::{Day, Moment};
use crate::feed::{ChangeKind, LoggedChange};
use crate::map::CountyMap;
use crate::night::{Night, Visibility};
use crate::publication::{Certified, Issuer, NationalRow, Publication};
use crate::summary::Summary;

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
        let manifest = view.manifest_at(view.tree_size()?)?;
        let with_units = true;
        let night = Night::read(view, Visibility::Released, with_units)?;
        let Some((manifest, night)) = manifest.zip(night) else {
            return Ok(None);
        };
        let rules = Arc::unwrap_or_clone(night.rules);
        // A count has nothing to recompute.
        let has_basis = |it: &&Results| it.basis != Basis::Recomputed || rules.award().is_some();
        let results_by_basis = night.results.iter().filter(has_basis);
        let contest = rules.only_contest();
        let national_rule = contest.and_then(|it| it.national_rule());
        let summary = national_rule.map(|_| Summary::read(view, Visibility::Released));
        let summary = summary.transpose()?.flatten();
        let reported_delegates = summary.and_then(|it| it.national_delegates());
        let national = results_by_basis.filter_map(|results| {
            let delegates = match results.basis {
                Basis::Reported => reported_delegates.clone(),
                Basis::Recomputed | Basis::Verified => caucus::allocate_national(contest?, results),
            };
            Some((results.basis, national_rows(contest?, delegates.as_ref())?))
        });
        let results = night.results.iter().cloned();
        let units = night.units.unwrap_or_default().into_iter();
        let whole_roster = view.of_contest(None).shared_roster()?;
        Ok(Some(Self {
            election: manifest.header.election,
            title: rules.title().to_owned(),
            mode: manifest.kind,
            issuer: info.issuer,
            day: info.day,
            generated_at: info.generated_at,
            build: info.build,
            rules_hash: manifest.rules_hash,
            log_head: night.log_head,
            withdrawn_groups: view.withdrawn_groups()?,
            units: units.map(|unit| unit.row).collect(),
            national_delegates: national.collect(),
            certification: night.certification.and_then(|certification| {
                Some(Certified {
                    at: Moment::from_unix(certification.signed_at.get())?,
                    is_corrected: certification.has_changed_since,
                })
            }),
            results: results.map(|results| (results.basis, results)).collect(),
            outcomes: Announcement::of_contests(view, Visibility::Released)?,
            county_map: whole_roster.and_then(|it| CountyMap::of(&it).ok()),
            roster: night.roster,
            rules,
        }))
    }

    /// The delegates of a count that no group has.
    pub(crate) fn open_national_delegates(&self) -> Option<u64> {
        let rows = self.national_delegates.get(&Basis::Reported)?.iter();
        let assigned_count: u64 = rows.map(|it| it.delegates.get()).sum();
        let rule = self.rules.only_contest()?.delegate_rule_of_count()?;
        Some(rule.total().get().saturating_sub(assigned_count))
    }
}

/// The delegates of every group in every part, in the order of the rules; zeros if none are decided. `None` if the rules
/// have none.
fn national_rows(
    rules: &ContestRules,
    delegates: Option<&NationalDelegates>,
) -> Option<Vec<NationalRow>> {
    let districts = rules.national_rule()?.districts.into_iter();
    let categories = districts.map(|(id, _)| id.to_string());
    let categories = categories.chain(["at-large", "leaders"].map(str::to_owned));
    let mut allocations = delegates.iter().flat_map(|it| it.allocations());
    let mut rows = Vec::new();
    for category in categories {
        let seats = allocations.next();
        rows.extend(rules.groups().iter().map(|group| NationalRow {
            category: category.clone(),
            group: group.id.clone(),
            delegates: seats.map_or_default(|it| it.seats_of(&group.id)),
        }));
    }
    Some(rows)
}

/// Converts the ledger's changes into those of the feed. A leaf about a county, or about everything, changes
/// each unit of its scope.
pub fn feed_changes(changes: &[LeafChange], roster: &Roster) -> Vec<LoggedChange> {
    let mut entries = Vec::new();
    for change in changes {
        let entry = |unit: &UnitId, kind| LoggedChange {
            leaf: change.leaf.index,
            unit: unit.clone(),
            kind,
            time: change.signed_at.unwrap_or_default().get(),
        };
        for unit in &change.units {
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
