//! The results in a script: outcomes, and the state of units and of the night.

use caucus::{Refusal, UnitId};
use ledger::{Effect, FindingState, LeafChange, Mark, Outcome, Release, RosterStatus, View};

use super::ScriptStage;

impl ScriptStage {
    /// A unit's standing and the facts that explain it.
    pub(super) fn describe_standing(&self, unit: &str) -> String {
        let unit = UnitId::parse(unit).unwrap();
        let view = View::new(&self.night.state).unit(&unit).unwrap().unwrap();
        let mut words = vec![view.standing.to_string()];
        match &view.roster_status {
            RosterStatus::InForce => {}
            RosterStatus::Closed { .. } => words.push("closed".to_string()),
            RosterStatus::Merged { into, .. } => words.push(format!("into={into}")),
        }
        if let Some(head) = view.head {
            words.push(format!("head={} seq={}", head.index.get(), head.seq));
        }
        if !view.review_codes.is_empty() {
            let codes: Vec<_> = view.review_codes.iter().map(ToString::to_string).collect();
            words.push(format!("for={}", codes.join(",")));
        }
        if !view.confirmations.is_empty() {
            let confirming_leaves: Vec<_> = view
                .confirmations
                .iter()
                .map(|i| i.get().to_string())
                .collect();
            words.push(format!("witnesses={}", confirming_leaves.join(",")));
        }
        if let Some(review) = view.acceptance_leaf {
            words.push(format!("accepted={}", review.get()));
        }
        let marks = view.marks.iter().filter(|it| **it != Mark::Corrected);
        words.extend(marks.map(ToString::to_string));
        if view.release == Release::Released {
            words.push("released".to_string());
        }
        words.join(" ")
    }

    /// The certification by two publishers.
    pub(super) fn describe_certification(&self) -> String {
        let certification = View::new(&self.night.state).certification().unwrap();
        certification.map_or_else(
            || "no".to_owned(),
            |certification| {
                let suffix = if certification.has_changed_since {
                    " corrected"
                } else {
                    ""
                };
                format!(
                    "by={} totals={}{suffix}",
                    certification.leaf, certification.totals_leaf
                )
            },
        )
    }

    pub(super) fn describe_uncounted(&self) -> String {
        let units = View::new(&self.night.state)
            .units_after_certification()
            .unwrap();
        let units: Vec<&str> = units.iter().map(UnitId::as_str).collect();
        if units.is_empty() {
            return "none".to_owned();
        }
        units.join(" ")
    }

    /// The other records of a unit: notes beside its head, attestations and findings.
    pub(super) fn describe_records(&self, unit: &str) -> String {
        let unit = UnitId::parse(unit).unwrap();
        let view = View::new(&self.night.state).unit(&unit).unwrap().unwrap();
        let other_records = view.other_records.iter().map(|rival| {
            let standing = format!("{:?}", rival.standing).to_lowercase();
            format!("{standing}={}", rival.leaf.index.get())
        });
        let attests = view.attests.iter().map(|attest| {
            let standing = format!("{:?}", attest.standing).to_lowercase();
            format!("attest-{standing}={}", attest.leaf.get())
        });
        let findings = view.findings.iter().map(|finding| match finding.state {
            FindingState::Open => format!("{}!", finding.finding.code),
            FindingState::Noted => finding.finding.code.to_string(),
            FindingState::Settled(settling_leaf) => {
                format!("{}={}", finding.finding.code, settling_leaf.get())
            }
        });
        other_records
            .chain(attests)
            .chain(findings)
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// The leaves about a unit and what each did to it.
    pub(super) fn describe_trail(&self, unit: &str) -> String {
        let unit = UnitId::parse(unit).unwrap();
        let trail = View::new(&self.night.state).trail(&unit).unwrap();
        let step = |change: &LeafChange| {
            let events = change.units.iter().flat_map(|change| &change.events);
            let events: Vec<_> = events.map(|event| event.as_str()).collect();
            let events = if events.is_empty() {
                change.kind.to_string()
            } else {
                events.join("+")
            };
            format!("{}:{events}", change.leaf.index.get())
        };
        trail.iter().map(step).collect::<Vec<_>>().join(" ")
    }

    /// The leaves that a unit's page lists, and the report whose code its chair gets.
    pub(super) fn describe_own_leaves(&self, unit: &str) -> String {
        let unit = UnitId::parse(unit).unwrap();
        let view = View::new(&self.night.state);
        let own_trail = view
            .recent_own_trail(&unit, tlog::LeafIndex::new(u64::MAX), usize::MAX)
            .unwrap();
        let leaves = own_trail.iter().map(|change| change.leaf.index.to_string());
        let typed_report = view.newest_operator_report(&unit).unwrap();
        let typed_report = typed_report.map(|(leaf, _)| format!("entered={}", leaf.index));
        leaves.chain(typed_report).collect::<Vec<_>>().join(" ")
    }

    /// The size of the log, and how many units have each standing.
    pub(super) fn describe_counts(&self) -> String {
        let view = View::new(&self.night.state);
        let counts = view.unit_counts().unwrap();
        let disputed = match counts.disputed {
            0 => String::new(),
            disputed => format!(" disputed={disputed}"),
        };
        format!(
            "size={} reported={} verified={} held={}{disputed}",
            view.tree_size().unwrap().get(),
            counts.reported,
            counts.verified,
            counts.held
        )
    }
}

/// An outcome in a script's words.
pub(super) fn describe_outcome(outcome: &Outcome) -> String {
    let mut words = vec![outcome.name().to_string()];
    if let Some(leaf) = outcome.leaf() {
        words.push(format!("leaf={}", leaf.index.get()));
    }
    let head = outcome.head();
    let index = head.map_or_else(|| "-".into(), |head| head.index.get().to_string());
    match outcome {
        Outcome::Recorded { effect, .. } => match effect {
            Effect::Recorded | Effect::Corrected => {
                words.push(format!("seq={}", head.unwrap().seq));
            }
            Effect::Rival | Effect::Superseded | Effect::Repeated => {
                words.push(format!("head={index}"));
            }
            Effect::AlreadyRecorded | Effect::Applied | Effect::Stray | Effect::Trial => {}
        },
        Outcome::Refused { refusal, .. } => {
            words.push(refusal.code().to_string());
            if let Refusal::VoucherUsed { leaf } = refusal {
                words.push(format!("leaf={leaf}"));
            }
            if let Refusal::Stale = refusal {
                words.push(format!("head={index}"));
            }
        }
    }
    words.join(" ")
}
