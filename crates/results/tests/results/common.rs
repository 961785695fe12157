//! Publications of generated nights and of small handwritten ones.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    AwardByRules, Basis, Cell, ColumnId, ElectionId, FindingCode, Scale, Standing, Totals, UnitId,
    Worksheet, findings, recompute_award, unit_sdes,
};
use ledger::{Head, Mark};
use results::{
    Day, Figures, Issuer, LogHead, Moment, OfficialStatus, Publication, ShownReport, UnitRow,
};
use testkit::Night;
use tlog::{LeafHash, LeafIndex, TreeSize, sha256};

/// The stage of a unit in its night.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum UnitStage {
    NotReported,
    Withheld(Standing),
    Released(Standing),
}

impl UnitStage {
    const fn standing(self) -> Standing {
        match self {
            Self::NotReported => Standing::NotReported,
            Self::Withheld(standing) | Self::Released(standing) => standing,
        }
    }
}

/// Everything reported, verified and released.
pub(crate) fn all_confirmed(night: &Night) -> Publication {
    publication(night, |_| UnitStage::Released(Standing::Confirmed))
}

/// A publication with units in every stage.
pub(crate) fn mixed_stages(night: &Night) -> Publication {
    publication(night, |position| match position % 7 {
        0 => UnitStage::NotReported,
        1 => UnitStage::Withheld(Standing::Confirmed),
        2 => UnitStage::Released(Standing::ReportedOnce),
        3 => UnitStage::Released(Standing::UnderReview),
        _ => UnitStage::Released(Standing::Confirmed),
    })
}

/// A publication of a night. `stage` returns the stage of each report by its position.
pub(crate) fn publication(night: &Night, stage: impl Fn(usize) -> UnitStage) -> Publication {
    let stages: BTreeMap<&UnitId, (usize, UnitStage)> = night
        .reports
        .iter()
        .enumerate()
        .map(|(position, report)| (&report.unit, (position, stage(position))))
        .collect();
    let sheets = sheets(night, &stages);
    let totals = totals(night, &stages, &sheets);
    let units = night.roster.units().map(|unit| {
        let (position, stage) = *stages.get(&unit.id).unwrap_or(&(0, UnitStage::NotReported));
        let sheet = sheets.get(&unit.id);
        UnitRow {
            unit: unit.id.clone(),
            standing: stage.standing(),
            is_voided: false,
            marks: marks(stage, position),
            findings: finding_codes(night, &unit.id, stage),
            report: report(night, &totals, sheet, stage, &unit.id, position),
        }
    });
    let units = units.collect();
    let scale = Scale::of(night.roster.sections());
    let results = totals.iter().map(|(basis, totals)| {
        let results = totals.results(*basis, night.roster.sections(), &night.rules, &scale);
        (*basis, results.unwrap())
    });
    let results: BTreeMap<Basis, _> = results.collect();
    Publication {
        election: ElectionId::parse("test-2030").unwrap(),
        title: "Test caucuses".to_owned(),
        mode: receipt::ElectionKind::Rehearsal,
        issuer: Issuer {
            name: "Example State Party".to_owned(),
            abbreviation: "EX".to_owned(),
            state: "Example State".to_owned(),
        },
        day: Day::parse("2030-02-03").unwrap(),
        generated_at: Moment::from_unix(1_896_405_300).unwrap(),
        build: "tally 0.0.0".to_owned(),
        rules_hash: sha256(night.rules.to_string().as_bytes()),
        log_head: LogHead {
            size: TreeSize::new(2411),
            root: sha256(b"root"),
        },
        roster: night.roster.clone().into(),
        rules: night.rules.clone(),
        units,
        removed_units: Vec::new(),
        results,
        national_delegates: BTreeMap::new(),
        national_in_doubt: BTreeMap::new(),
        official: OfficialStatus::Unofficial,
        certified_at: None,
        outcomes: Vec::new(),
        county_map: None,
        withdrawn_groups: Vec::new(),
    }
}

struct Sheet<'a> {
    worksheet: &'a Worksheet,
    award: AwardByRules,
    recomputed: Worksheet,
}

/// The released sheets, with the awards that the rules give.
fn sheets<'a>(
    night: &'a Night,
    stages: &BTreeMap<&UnitId, (usize, UnitStage)>,
) -> BTreeMap<&'a UnitId, Sheet<'a>> {
    night
        .reports
        .iter()
        .filter(|report| matches!(stages[&report.unit].1, UnitStage::Released(_)))
        .map(|report| {
            let award = recompute_award(&night.rules, night.unit(report), &report.worksheet);
            let by_rules = night.rules.groups().iter().map(|group| {
                let cell = Cell::of(ColumnId::DELEGATES, &group.id);
                (cell, award.by_group.get(&group.id).get())
            });
            let recomputed_sheet = report.worksheet.clone().with(by_rules);
            let sheet = Sheet {
                worksheet: &report.worksheet,
                award,
                recomputed: recomputed_sheet,
            };
            (&report.unit, sheet)
        })
        .collect()
}

fn totals(
    night: &Night,
    stages: &BTreeMap<&UnitId, (usize, UnitStage)>,
    sheets: &BTreeMap<&UnitId, Sheet<'_>>,
) -> BTreeMap<Basis, Totals> {
    let totals_on = |basis| {
        let counted = sheets.iter().map(|(id, sheet)| {
            let unit = night.roster.unit(id).unwrap();
            (unit, sheet.worksheet, stages[*id].1.standing())
        });
        Totals::of(basis, &night.rules, &night.roster, counted).unwrap()
    };
    let mut totals: BTreeMap<Basis, Totals> =
        Basis::ALL.map(|basis| (basis, totals_on(basis))).into();
    // A site's worth is its share of the whole pool, even if only some sites are added up.
    let whole = totals[&Basis::Reported].pools.clone();
    for (id, pool) in totals.values_mut().flat_map(|totals| &mut totals.pools) {
        pool.attendees = whole[id].attendees;
    }
    totals
}

fn report(
    night: &Night,
    totals: &BTreeMap<Basis, Totals>,
    sheet: Option<&Sheet<'_>>,
    stage: UnitStage,
    id: &UnitId,
    position: usize,
) -> ShownReport {
    let head = Head {
        index: LeafIndex::new(u64::try_from(position).unwrap() + 1),
        hash: LeafHash::from_hash(sha256(id.as_str().as_bytes())),
        seq: u64::try_from(position % 3).unwrap() + 1,
    };
    match (stage, sheet) {
        (UnitStage::NotReported, _) => ShownReport::NotReported,
        (UnitStage::Withheld(_), _) | (UnitStage::Released(_), None) => ShownReport::Withheld(head),
        (UnitStage::Released(_), Some(sheet)) => {
            let unit = night.roster.unit(id).unwrap();
            let worth = |basis, worksheet| {
                unit_sdes(
                    unit,
                    worksheet,
                    &totals[&basis],
                    &night.roster,
                    &night.rules,
                )
            };
            let figures = Figures {
                worksheet: sheet.worksheet.clone(),
                sde: worth(Basis::Reported, sheet.worksheet).into(),
                recomputed_award: sheet.award.clone(),
                recomputed_sde: worth(Basis::Recomputed, &sheet.recomputed).into(),
            };
            ShownReport::Released(head, Box::new(figures))
        }
    }
}

fn marks(stage: UnitStage, position: usize) -> BTreeSet<Mark> {
    if stage == UnitStage::NotReported {
        return BTreeSet::new();
    }
    let all = Mark::ALL.into_iter().enumerate();
    all.filter(|(number, _)| position.is_multiple_of(11 + number))
        .map(|(_, mark)| mark)
        .collect()
}

fn finding_codes(night: &Night, id: &UnitId, stage: UnitStage) -> BTreeSet<FindingCode> {
    let report = night.reports.iter().find(|report| report.unit == *id);
    match (report, stage) {
        (None, _) | (_, UnitStage::NotReported) => BTreeSet::new(),
        (Some(report), UnitStage::Withheld(_) | UnitStage::Released(_)) => {
            let found = findings(night.unit(report), &night.rules, &report.worksheet);
            found.into_iter().map(|finding| finding.code).collect()
        }
    }
}
