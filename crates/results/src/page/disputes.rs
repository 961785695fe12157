//! All disputes of campaigns with their answers, and all decisions of reviewers and registrars about reports.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;

use caucus::{Roster, SheetRules, Standing, UnitId, Worksheet};
use ledger::{Fault, Release, Tables, UnitChange, UnitEvent, UnitView, View};
use receipt::leaf::{ClaimedCell, Leaf, YesNo};
use serde::Serialize;
use tlog::LeafIndex;

use super::area_name;
use super::contests::concerns_contest;
use crate::Visibility;

/// The disputes and decisions that were read from the log, the oldest first.
#[derive(Debug, Clone, Default)]
pub struct DisputeLog {
    acts: Vec<Arc<LoggedAct>>,
    /// The leaves that have answered a dispute. A correction can do that too.
    answers: BTreeMap<LeafIndex, SignedAct>,
}

#[derive(Debug)]
struct LoggedAct {
    unit: UnitId,
    act: SignedAct,
    subject: Subject,
}

#[derive(Debug)]
enum Subject {
    /// Each claim comes with the number in the disputed report.
    Dispute(Vec<(ClaimedCell, u64)>),
    Review {
        decision: &'static str,
        changed: bool,
    },
}

/// All disputes and reviews.
#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageDisputes"))]
pub struct Disputes {
    /// The size of the log that it shows.
    pub tree_size: u64,
    /// The newest first.
    pub disputes: Vec<ListedDispute>,
    /// The newest first.
    pub reviews: Vec<ListedReview>,
}

/// A campaign's claim that figures are wrong.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageDispute"))]
pub struct ListedDispute {
    /// The unit.
    #[serde(flatten)]
    pub about: AboutUnit,
    /// Who disputed it, when and why.
    #[serde(flatten)]
    pub act: SignedAct,
    /// Whether it was answered, and how.
    #[cfg_attr(test, schemars(extend("enum" = ["open", "upheld", "rejected"])))]
    pub state: &'static str,
    /// Empty if the unit is withheld.
    pub cells: Vec<DisputedCell>,
    /// `None` while it is open.
    pub answer: Option<SignedAct>,
}

/// A decision about a unit's report.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageReview"))]
pub struct ListedReview {
    /// The unit.
    #[serde(flatten)]
    pub about: AboutUnit,
    /// Who decided, when and why.
    #[serde(flatten)]
    pub act: SignedAct,
    /// What was decided.
    #[cfg_attr(test, schemars(extend("enum" = DECISIONS.map(|(_, word)| word))))]
    pub decision: &'static str,
    /// Whether it set, replaced or removed the current report.
    pub changed: bool,
    /// Whether the unit is under review now.
    pub open: bool,
}

/// The unit of a dispute or review.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AboutUnit {
    /// The id of the unit.
    pub unit: String,
    /// The name of the unit.
    pub name: String,
    /// The name of its county or pool.
    pub county: String,
    /// Whether figures and reasons are left out, because the unit is not published.
    pub withheld: bool,
}

/// Who signed a note, when and why.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageAct"))]
pub struct SignedAct {
    /// The index of its leaf.
    pub leaf: u64,
    /// In Unix seconds.
    pub time: u64,
    /// The names of the keys that signed it.
    pub by: Vec<String>,
    /// `None` if the unit is withheld, because a reason may contain figures.
    pub reason: Option<String>,
}

/// One disputed number.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageClaim"))]
pub struct DisputedCell {
    /// The id of the column.
    pub column: String,
    /// The name of the group; empty for a number about the whole room. With contests it begins with the name of its
    /// contest.
    pub group: String,
    /// The number in the disputed report.
    pub reported: u64,
    /// The campaign's number.
    pub claimed: u64,
    /// The number that counts now; `None` if the unit has no current report.
    pub now: Option<u64>,
}

/// The events that are listed as reviews.
const DECISIONS: [(UnitEvent, &str); 8] = [
    (UnitEvent::Accepted, "accept"),
    (UnitEvent::Asked, "ask"),
    (UnitEvent::HeldByReview, "hold"),
    (UnitEvent::Taken, "take"),
    (UnitEvent::Recanvassed, "recanvass"),
    (UnitEvent::Recounted, "recount"),
    (UnitEvent::Voided, "void"),
    (UnitEvent::CellsCorrected, "correction"),
];

impl DisputeLog {
    /// Reads the whole log. Each act has the time that its signers state.
    pub fn read<T: Tables>(view: &View<'_, T>) -> Result<Self, Fault> {
        let mut log = Self::default();
        for leaf in (0..view.tree_size()?.get()).map(LeafIndex::new) {
            for change in view.unit_changes(leaf)? {
                log.add(view, (leaf, None), &change)?;
            }
        }
        Ok(log)
    }

    /// Adds a leaf if it is a dispute, an answer or a decision about the changed unit. `time` is when it was recorded,
    /// in Unix seconds, if that is known.
    pub fn add<T: Tables>(
        &mut self,
        view: &View<'_, T>,
        (index, time): (LeafIndex, Option<u64>),
        change: &UnitChange,
    ) -> Result<(), Fault> {
        let has_event = |event| change.events.contains(&event);
        let decision = DECISIONS.into_iter().find(|(event, _)| has_event(*event));
        let is_listed =
            decision.is_some() || has_event(UnitEvent::Disputed) || has_event(UnitEvent::Answered);
        if !is_listed || change.unit.is_canary() {
            return Ok(());
        }
        let entry = view.leaf(index)?.unwrap_or_default();
        let Some((leaf, act)) = SignedAct::parse(&entry, index, time) else {
            return Ok(());
        };
        if has_event(UnitEvent::Answered) {
            self.answers.insert(index, act.clone());
        }
        let subject = match (leaf, decision) {
            (Leaf::Dispute(dispute), _) => {
                let report = view.figures_of_optional(change.before.head)?;
                let claims = dispute.cells.into_iter().map(|claim| {
                    let reported_value = sheet_value(report.as_ref(), &claim);
                    (claim, reported_value.unwrap_or_default())
                });
                Subject::Dispute(claims.collect())
            }
            (_, Some((_, decision))) => Subject::Review {
                decision,
                changed: change.before.head != change.after.head,
            },
            (_, None) => return Ok(()),
        };
        let unit = change.unit.clone();
        self.acts.push(Arc::new(LoggedAct { unit, act, subject }));
        Ok(())
    }

    /// The list, with names and figures from the current state. The view of one contest leaves out other precincts,
    /// and published disputes about other contests. A listed dispute has all its cells.
    pub fn list<T: Tables>(
        &self,
        view: &View<'_, T>,
        visibility: Visibility,
    ) -> Result<Disputes, Fault> {
        let contest = view.contest();
        let view = view.of_contest(None);
        let mut list = Disputes {
            tree_size: view.tree_size()?.get(),
            ..Disputes::default()
        };
        let (Some(roster), Some(rules)) = (view.shared_roster()?, view.shared_rules()?) else {
            return Ok(list);
        };
        let mut units = BTreeMap::new();
        for logged_act in self.acts.iter().rev() {
            let unit = match units.entry(&logged_act.unit) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(new) => new.insert(view.unit(&logged_act.unit)?),
            };
            let Some(unit) = unit else { continue };
            if contest.is_some_and(|id| rules.of_unit(&unit.unit).contest_rules(id).is_none()) {
                continue;
            }
            let about = AboutUnit::new(&roster, &rules, unit, visibility);
            let act = logged_act.act.redacted(&about);
            match &logged_act.subject {
                Subject::Dispute(claims) => {
                    let claims = claims.iter().filter(|_| !about.withheld);
                    let claimed_cells = claims.clone().map(|(claim, _)| &claim.cell);
                    if contest.is_some_and(|id| !concerns_contest(id, claimed_cells)) {
                        continue;
                    }
                    let cells = claims.map(|claim| DisputedCell::new(&rules, unit, claim));
                    let cells = cells.collect();
                    list.disputes.push(self.dispute(unit, about, act, cells));
                }
                Subject::Review { decision, changed } => list.reviews.push(ListedReview {
                    about,
                    act,
                    decision,
                    changed: *changed,
                    open: unit.standing == Standing::UnderReview,
                }),
            }
        }
        Ok(list)
    }

    fn dispute(
        &self,
        unit: &UnitView,
        about: AboutUnit,
        act: SignedAct,
        cells: Vec<DisputedCell>,
    ) -> ListedDispute {
        let mut disputes = unit.disputes.iter();
        let dispute = disputes.find(|it| it.leaf.index.get() == act.leaf);
        let answer = dispute.and_then(|it| it.answer);
        let answer = answer.and_then(|(leaf, upheld)| Some((upheld, self.answers.get(&leaf)?)));
        ListedDispute {
            state: match answer {
                None => "open",
                Some((YesNo::Yes, _)) => "upheld",
                Some((YesNo::No, _)) => "rejected",
            },
            answer: answer.map(|(_, act)| act.redacted(&about)),
            about,
            act,
            cells,
        }
    }
}

impl SignedAct {
    fn parse(entry: &[u8], index: LeafIndex, time: Option<u64>) -> Option<(Leaf, Self)> {
        let (leaf, note) = Leaf::parse_entry(entry).ok()?;
        let note = note?;
        let signed_at = leaf.header()?.time.get();
        let signers = note.signatures().iter();
        let act = Self {
            leaf: index.get(),
            time: time.unwrap_or(signed_at),
            by: signers.map(|line| line.name.to_string()).collect(),
            reason: leaf.reason().map(ToString::to_string),
        };
        Some((leaf, act))
    }

    fn redacted(&self, about: &AboutUnit) -> Self {
        let mut act = self.clone();
        act.reason.take_if(|_| about.withheld);
        act
    }
}

impl AboutUnit {
    fn new(
        roster: &Roster,
        rules: &SheetRules,
        unit_view: &UnitView,
        visibility: Visibility,
    ) -> Self {
        let unit = &unit_view.unit;
        Self {
            unit: unit.id.to_string(),
            name: unit.name.clone(),
            county: area_name(roster, rules, unit).to_owned(),
            withheld: visibility == Visibility::Released && unit_view.release == Release::Withheld,
        }
    }
}

impl DisputedCell {
    fn new(rules: &SheetRules, unit: &UnitView, (claim, reported): &(ClaimedCell, u64)) -> Self {
        let row = claim.cell.group.as_ref().and_then(|id| rules.row_name(id));
        Self {
            column: claim.cell.column.to_string(),
            group: row.unwrap_or_default().to_owned(),
            reported: *reported,
            claimed: claim.claimed,
            now: sheet_value(unit.worksheet.as_ref(), claim),
        }
    }
}

fn sheet_value(sheet: Option<&Worksheet>, claim: &ClaimedCell) -> Option<u64> {
    sheet?.get(&claim.cell).copied()
}
