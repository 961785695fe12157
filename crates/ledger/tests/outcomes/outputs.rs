//! Reads what each output says about a contest's outcome.

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::tz::TimeZone;
use ledger::{Memory, View};
use print::pdf::Paper;
use print::pdf::statement::{Block, Column};
use print::statement::{CoveredLog, Document};
use results::page::{Colours, Totals};
use results::{
    ContestResult, Download, ElectionResult, Format, Issuer, Moment, Publication, PublicationInfo,
    Visibility,
};
use serde_json::{Value, json};

pub(super) struct Outputs {
    /// The released result, from which the page is made.
    pub(super) contest: Arc<ContestResult>,
    pub(super) json: Value,
    pub(super) page: Value,
    /// Each row by heading. The first is the total.
    pub(super) press_rows: Vec<BTreeMap<String, String>>,
    /// The names of the winners in NIST's file.
    pub(super) nist_winners: Vec<String>,
}

/// What a statement prints about one contest.
#[derive(Debug)]
pub(super) struct PrintedContest {
    pub(super) title: String,
    /// The table of the totals: each row by heading, and its name under the empty heading.
    pub(super) rows: Vec<BTreeMap<String, String>>,
    /// For each part of the delegates: its heading, the cells of its rows, and its notes.
    pub(super) delegate_parts: Vec<Value>,
}

pub(super) fn read(view: &View<'_, Memory>) -> Vec<Outputs> {
    let write = |download: Download, it: &Publication| download.write_checked(it).unwrap();
    let parsed = |format, it: &Publication| -> Value {
        serde_json::from_slice(&write(Download::Data(format), it)).unwrap()
    };
    // A node takes a contest out of the whole result. The files here read it alone, so the two ways are compared too.
    let whole = ElectionResult::read(view, Visibility::Released);
    let whole = whole.unwrap().unwrap();
    let read = |view: &View<'_, Memory>| {
        let result = whole.of_contest(view.contest()).unwrap();
        let contest = Arc::clone(result.contests().next().unwrap());
        let publication = Publication::of(view, publication_info()).unwrap().unwrap();
        let press = write(Download::Press, &publication);
        let nist = parsed(Format::Nist, &publication);
        let candidates = nist["Election"][0]["Candidate"]
            .as_array()
            .into_iter()
            .flatten();
        let winners = candidates.filter(|it| it["PostElectionStatus"] == "winner");
        let names = winners.map(|it| {
            it["BallotName"]["Text"][0]["Content"]
                .as_str()
                .unwrap()
                .to_owned()
        });
        Outputs {
            contest,
            json: parsed(Format::Json, &publication),
            page: serde_json::to_value(Totals::new(&result, &Colours::default())).unwrap(),
            press_rows: csv::Reader::from_reader(&*press)
                .deserialize()
                .collect::<Result<_, _>>()
                .unwrap(),
            nist_winners: names.collect(),
        }
    };
    view.contest_views().unwrap().iter().map(read).collect()
}

/// The statement of a log that ends with its certification or a ruling after it, one entry for each contest.
pub(super) fn statement(view: &View<'_, Memory>) -> Vec<PrintedContest> {
    let covered = CoveredLog::read(view).unwrap().unwrap();
    let zone = TimeZone::UTC;
    let document = Document::read(view, &covered, &zone).unwrap().unwrap();
    let mut titles = None;
    let mut tables = Vec::new();
    let blocks = document.statement(Paper::Letter).unwrap().blocks;
    let mut sections = delegate_sections(&blocks).into_iter();
    for block in blocks {
        check_precinct_table(&block);
        if let Block::LabelledRows(rows) = &block {
            // A second line counts the precincts without a report.
            let first_lines = rows.iter().map(|it| it.title.lines().take(1).collect());
            titles.get_or_insert_with(|| first_lines.collect::<Vec<String>>());
        }
        if let Block::TableWithBold { columns, rows } = block
            && matches!(&columns[0], Column::Text(name, _) if ["Candidate", "Answer"].contains(&name.as_str()))
        {
            let headings = columns.iter().map(|it| match it {
                Column::Numbers(heading) if heading.is_empty() => "Remark".to_owned(),
                Column::Numbers(heading) => heading.clone(),
                Column::Text(..) => String::new(),
            });
            tables.push(
                rows.into_iter()
                    .map(|(_, cells)| headings.clone().zip(cells).collect())
                    .collect(),
            );
        }
    }
    let contests = titles.unwrap().into_iter().zip(tables);
    let contests = contests.zip(covered.result.contests());
    let printed = contests.map(|((title, rows), contest)| {
        let rule = contest.contest_rules.national_rule();
        PrintedContest {
            title,
            rows,
            delegate_parts: rule.map_or_default(|_| sections.next().unwrap()),
        }
    });
    printed.collect()
}

/// The rows that name a district add up to its row in the first column. A sum has the mark of any of its precincts.
fn check_precinct_table(block: &Block) {
    let Block::TableWithBold { columns, rows } = block else {
        return;
    };
    if !matches!(&columns[0], Column::Text(name, _) if name == "Precinct") {
        return;
    }
    let number = |cells: &[String]| cells[1].replace(',', "").parse::<u64>().ok();
    let is_marked = |cells: &[String]| cells[0].ends_with(" (!)");
    for (_, total) in rows.iter().filter(|(is_bold, _)| *is_bold) {
        let district = total[0].trim_end_matches(" (!)").strip_prefix("District ");
        let suffix = district.map_or_default(|id| format!("(district {id})"));
        let precincts = rows.iter().filter(|(is_bold, _)| !is_bold);
        let precincts = precincts.map(|(_, cells)| cells.as_slice());
        let mut precincts = precincts.filter(|it| it[0].contains(&suffix));
        if let Some(expected) = number(total).filter(|_| district.is_some()) {
            let sum: u64 = precincts.clone().filter_map(number).sum();
            assert_eq!(sum, expected, "{rows:?}");
        }
        assert_eq!(precincts.any(is_marked), is_marked(total), "{rows:?}");
    }
}

/// The parts of the delegates, for each contest that has any.
fn delegate_sections(blocks: &[Block]) -> Vec<Vec<Value>> {
    let mut sections: Vec<Vec<Value>> = Vec::new();
    for pair in blocks.windows(2) {
        if matches!(&pair[0], Block::Heading(it) if it.starts_with("National delegates")) {
            sections.push(Vec::new());
        }
        if let [
            Block::TableWithBold { columns, rows },
            Block::SmallPrint(notes),
        ] = pair
            && let [Column::Text(heading, _), .., Column::Numbers(quota), _] = columns.as_slice()
            && quota == "Quota"
        {
            let rows: Vec<_> = rows.iter().map(|(_, cells)| cells).collect();
            let section = sections.last_mut().unwrap();
            section.push(json!([heading, rows, notes]));
        }
    }
    sections
}

fn publication_info() -> PublicationInfo {
    let generated = Moment::from_unix(0).unwrap();
    PublicationInfo {
        issuer: Issuer {
            name: "Party".into(),
            abbreviation: "P".into(),
            state: "State".into(),
        },
        day: generated.utc_day(),
        generated_at: generated,
        build: "test".into(),
    }
}
