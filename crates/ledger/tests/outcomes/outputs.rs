//! Reads what each output says about a contest's outcome.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use ledger::{Memory, View};
use print::pdf::Paper;
use print::pdf::statement::{Block, Column};
use print::statement::{CoveredLog, Document};
use results::page::{Colours, Totals};
use results::{Download, Format, Issuer, Moment, Publication, PublicationInfo};
use serde_json::Value;

pub(super) struct Outputs {
    pub(super) json: Value,
    pub(super) page: Value,
    /// The row of the total, by heading.
    pub(super) press_total_row: BTreeMap<String, String>,
    /// The names of the winners in NIST's file.
    pub(super) nist_winners: Vec<String>,
}

/// What a statement prints about one contest.
#[derive(Debug)]
pub(super) struct PrintedContest {
    pub(super) title: String,
    /// The table of the totals: each row by heading, and its name under the empty heading.
    pub(super) rows: Vec<BTreeMap<String, String>>,
}

pub(super) fn read(view: &View<'_, Memory>) -> Vec<Outputs> {
    let write = |download: Download, it: &Publication| download.write_checked(it).unwrap();
    let parsed = |format, it: &Publication| -> Value {
        serde_json::from_slice(&write(Download::Data(format), it)).unwrap()
    };
    let read = |view: &View<'_, Memory>| {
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
            json: parsed(Format::Json, &publication),
            page: serde_json::to_value(Totals::read(view, &Colours::default()).unwrap()).unwrap(),
            press_total_row: csv::Reader::from_reader(&*press)
                .deserialize()
                .next()
                .unwrap()
                .unwrap(),
            nist_winners: names.collect(),
        }
    };
    view.contest_views().unwrap().iter().map(read).collect()
}

/// The statement of a log that ends with its certification, one entry for each contest.
pub(super) fn statement(view: &View<'_, Memory>) -> Vec<PrintedContest> {
    let covered = CoveredLog::read(view).unwrap();
    let zone = TimeZone::UTC;
    let document = Document::read(view, &covered, &zone).unwrap().unwrap();
    let mut titles = None;
    let mut tables = Vec::new();
    for block in document.statement(Paper::Letter).unwrap().blocks {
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
    contests
        .map(|(title, rows)| PrintedContest { title, rows })
        .collect()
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
