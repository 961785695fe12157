//! A small night under embargo, whose figures are easy to recognise.

use caucus::{Cell, ColumnId, UnitId, UnitKind, Worksheet};
use receipt::Receipt;
use receipt::leaf::Role;
use testkit::{Night, NightSize};
use tests::chairs::Report;
use tests::stage::Stage;
use tlog::b64;

use super::marks::MarkedFigures;
use super::record_act;

/// The figures of a precinct and of a satellite, and the one that reasons quote.
pub(super) const PRECINCT_MARK: u64 = 731_947;
pub(super) const SATELLITE_MARK: u64 = 618_203;
pub(super) const QUOTED_MARK: u64 = 845_519;

pub(super) fn embargoed_stage() -> Stage {
    Stage::prepare_embargoed(night_with_satellites(), Vec::new()).unwrap()
}

pub(super) fn night_with_satellites() -> Night {
    let night_size = NightSize {
        counties: 2,
        ..NightSize::with_units(6)
    };
    let mut night = Night::generate(7, &night_size);
    let satellites = ["S-1", "S-2"]
        .map(|id| caucus::Unit::parse_line(&format!("unit {id} satellite CD1 Site {id}")).unwrap());
    let units = night.roster.units().cloned().chain(satellites);
    night.roster = caucus::Roster::new(night.roster.sections().cloned(), units).unwrap();
    night
}

/// A sheet on which all these people have chosen the first candidate.
pub(super) fn unanimous_sheet(stage: &Stage, people: u64) -> Worksheet {
    let rules = &stage.night.rules;
    let number = |cell: &Cell| match &cell.group {
        Some(group) if *group != rules.groups()[0].id => 0,
        _ if cell.column == ColumnId::DELEGATES => 4,
        _ => people,
    };
    Worksheet::new(
        rules.cells().map(|cell| (cell.clone(), number(&cell))),
        Vec::new(),
    )
}

pub(super) async fn report(
    stage: &Stage,
    unit: &UnitId,
    sheet: Worksheet,
    earlier: Option<&Receipt>,
) -> Receipt {
    let mut report = Report::first(unit.clone(), sheet);
    report.supersedes = earlier.map(Receipt::leaf_hash);
    report.seq += u64::from(earlier.is_some());
    let note = stage
        .client
        .sign(report, stage.chair_key(unit).unwrap(), 1)
        .unwrap();
    stage
        .client
        .send(&note)
        .await
        .unwrap()
        .expect_receipt()
        .unwrap()
        .receipt
}

/// Records marked figures for a precinct and for the satellite S-2. The satellite S-1 is in the same pool, and the
/// precinct first has the same sheet as S-1. Returns the receipts that have a mark, the precinct's first, and the marks.
pub(super) async fn record_marked_night(stage: &Stage) -> (Vec<Receipt>, MarkedFigures) {
    let mut units = stage.night.roster.units();
    let hidden_unit = &units
        .find(|it| matches!(it.kind, UnitKind::Precinct { .. }))
        .unwrap()
        .id;
    let [plain_satellite, marked_satellite] = ["S-1", "S-2"].map(|id| UnitId::parse(id).unwrap());
    let (_, plain_sheet) = stage.unit(0).unwrap();
    report(stage, &plain_satellite, plain_sheet.clone(), None).await;
    let duplicate = report(stage, hidden_unit, plain_sheet.clone(), None).await;
    let marked_sheet = unanimous_sheet(stage, PRECINCT_MARK);
    let current = report(stage, hidden_unit, marked_sheet, Some(&duplicate)).await;
    let report_lines = format!(
        "unit {hidden_unit}\nof {}",
        b64::encode_hash(current.leaf_hash().as_hash())
    );
    let marked_sheet = unanimous_sheet(stage, SATELLITE_MARK);
    let satellite_receipt = report(stage, &marked_satellite, marked_sheet, None).await;
    let mut receipts = vec![current, satellite_receipt];
    let roster = &stage.night.roster;
    let county = roster.unit(hidden_unit).unwrap().section().unwrap();
    for (role, kind, lines) in [
        (
            Role::Observer,
            "dispute",
            format!("{report_lines}\ncell attendees - {QUOTED_MARK}"),
        ),
        (
            Role::Reviewer,
            "review",
            format!("{report_lines}\ndecision hold"),
        ),
        (Role::Publisher, "hold", "scope all".to_owned()),
        (Role::Publisher, "hold", format!("scope county {county}")),
        (Role::Publisher, "hold", format!("scope unit {hidden_unit}")),
    ] {
        receipts.push(
            record_act(
                stage,
                role,
                kind,
                &format!("{lines}\nreason it should be {QUOTED_MARK}"),
            )
            .await,
        );
    }
    let first_group = Some(&stage.night.rules.groups()[0].id);
    let unmarked_figures = [
        0,
        plain_sheet.number(ColumnId::ATTENDEES, None),
        plain_sheet.number(ColumnId::FIRST, first_group),
    ];
    let marks = [SATELLITE_MARK, PRECINCT_MARK + SATELLITE_MARK];
    let sums = unmarked_figures
        .into_iter()
        .flat_map(|it| marks.map(|mark| mark + it));
    let figures = MarkedFigures(sums.chain([PRECINCT_MARK, QUOTED_MARK]).collect());
    (receipts, figures)
}
