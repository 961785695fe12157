//! `tally election guide`: printed instructions for the night, for chairs or for volunteers at headquarters. The texts
//! are in `guide/`, one file for each sheet:
//!
//! ```text
//! sheet = block *( empty-line block )    ; the first block has the title and the details
//! block = heading *( label " | " text )
//! ```
//!
//! A text may name one value, as `{election}`. If the election has no such value, the line is left out. The messages
//! that the chairs' sheets quote must match the chairs' page; a test compares them.

use std::path::PathBuf;

use caucus::Telephone;
use clap::{Args, ValueEnum};
use cluster_client::chair;
use print::pdf::{self, Guide as GuidePage, GuideSection, banner};
use serde::Serialize;

use crate::cli::shared::card_addresses::{
    ReadersFlag, ReportTelephoneFlag, SecondPagesFlag, parse_web_address,
};
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{
    BundleFlags, CliResult, Exit, OrFail, Output, Rows, file_io, time, trust,
};

/// Print instructions for the night, for chairs or for volunteers at headquarters.
#[derive(Debug, Args)]
#[command(after_help = "\
Writes one PDF with two sheets, in English and in Spanish. They show the election, the addresses of
its pages, and headquarters' telephone number from the rule file. They contain no secret: print as
many as you need.

Examples:
  tally election guide chairs --bundle caucus-bundle --pages https://report.example --out chairs.pdf
  tally election guide volunteers --bundle caucus-bundle --pages https://report.example --out room.pdf")]
pub(crate) struct PrintGuide {
    /// The readers of the guide.
    #[arg(value_enum)]
    reader: Audience,
    /// The address of the pages, such as `https://report.example`.
    #[arg(long, env = "TALLY_PAGES", value_name = "URL", value_parser = parse_web_address)]
    pages: String,
    #[command(flatten)]
    second_pages: SecondPagesFlag,
    #[command(flatten)]
    readers: ReadersFlag,
    #[command(flatten)]
    telephone: ReportTelephoneFlag,
    /// The PDF to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// The paper size.
    #[arg(long, value_enum, default_value_t = PaperSize::Letter)]
    paper: PaperSize,
    #[command(flatten)]
    trust: BundleFlags,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Audience {
    /// The chairs of precincts.
    Chairs,
    /// Operators and reviewers at headquarters.
    Volunteers,
}

impl Audience {
    /// The English and the Spanish sheet.
    const fn templates(self) -> [&'static str; 2] {
        match self {
            Self::Chairs => [
                include_str!("guide/chairs.en.txt"),
                include_str!("guide/chairs.es.txt"),
            ],
            Self::Volunteers => [
                include_str!("guide/volunteers.en.txt"),
                include_str!("guide/volunteers.es.txt"),
            ],
        }
    }

    fn page_url(self, site_url: &str) -> String {
        match self {
            Self::Chairs => chair::page_url(site_url),
            Self::Volunteers => format!("{site_url}/desk"),
        }
    }
}

#[derive(Serialize)]
struct GuideJson<'a> {
    election: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    telephone: Option<&'a str>,
    sheets: usize,
    file: Option<&'a str>,
}

impl PrintGuide {
    pub(super) fn run(self, output: Output) -> CliResult {
        let election = trust::open_bundle(&self.trust)?.election;
        let rules = election.latest_version().rules();
        let addresses = self.second_pages.addresses(&self.pages, &election)?;
        let page_url = |site_url: &str| self.reader.page_url(site_url);
        let results_url = self.readers.address();
        let results_url = results_url.unwrap_or_else(|| addresses.first_url.clone());
        // The number for reports is secret, and a guide is handed around.
        let telephone = match (&self.telephone.report_telephone, rules.telephone()) {
            (None, Some(public_number)) => public_number.as_str(),
            (Some(_), _) | (None, None) => "number on the card / número en la tarjeta",
        };
        let release = |pattern: &str| {
            let planned = time::zoned(rules.planned_release()?)?;
            Some(planned.strftime(pattern).to_string())
        };
        let values = [
            ("election", Some(rules.title().to_owned())),
            ("page", Some(page_url(&addresses.first_url))),
            ("second_page", addresses.second_url.as_deref().map(page_url)),
            ("results", Some(results_url)),
            ("telephone", Some(telephone.to_owned())),
            ("if_contests", rules.has_contests().then(String::new)),
            ("if_embargo", rules.has_embargo().then(String::new)),
            ("release", release("%b %-d, %-I:%M %p (UTC%:z)")),
            ("release_24h", release("%F, %H:%M (UTC%:z)")),
        ];
        let templates = self.reader.templates();
        let pages = templates.map(|it| fill_sheet(it, banner(&election), &values));
        let pdf = pdf::guides(self.paper.into(), &pages)
            .or_fail(Exit::Failed, "the guide was not drawn")?;
        file_io::write_new(&self.out, &pdf)?;
        let result = GuideJson {
            election: election.id().as_str(),
            telephone: rules.telephone().map(Telephone::as_str),
            sheets: pages.len(),
            file: self.out.to_str(),
        };
        output.print_result("tally.guide/v1", &result, || Rows::of(&result).text())
    }
}

fn fill_sheet(template: &str, banner: String, values: &[(&str, Option<String>)]) -> GuidePage {
    let mut blocks = template.split("\n\n").map(|block| {
        let (heading, lines) = block.split_once('\n').unwrap_or_default();
        GuideSection {
            title: heading.to_owned(),
            items: lines
                .lines()
                .filter_map(|it| fill_line(it, values))
                .collect(),
        }
    });
    let head = blocks.next().unwrap_or_default();
    GuidePage {
        banner,
        title: head.title,
        details: head.items,
        sections: blocks.collect(),
    }
}

/// The label and the text. `None` if the line names a value that the election lacks.
fn fill_line(line: &str, values: &[(&str, Option<String>)]) -> Option<(String, String)> {
    let (label, text) = line.split_once(" | ")?;
    let Some((before, rest)) = text.split_once('{') else {
        return Some((label.to_owned(), text.to_owned()));
    };
    let (name, after) = rest.split_once('}')?;
    let (_, value) = values.iter().find(|(it, _)| *it == name)?;
    let value = value.as_deref()?;
    Some((label.to_owned(), format!("{before}{value}{after}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A misspelt name or a missing bar would drop a line without an error.
    #[test]
    fn fill_sheet_drops_only_lines_without_value() {
        let names = "election page second_page results telephone if_contests if_embargo release release_24h";
        let value = |name| (name, Some("{x}".to_owned()));
        let mut values: Vec<_> = names.split(' ').map(value).collect();
        for template in [Audience::Chairs, Audience::Volunteers]
            .into_iter()
            .flat_map(Audience::templates)
        {
            let sheet = fill_sheet(template, String::new(), &values);
            let section_lines = sheet.sections.iter().map(|it| it.items.len() + 2);
            assert_eq!(
                1 + sheet.details.len() + section_lines.sum::<usize>(),
                template.lines().count()
            );
        }
        let line = "1 | Open {page}/check.";
        assert_eq!(fill_line(line, &values).unwrap().1, "Open {x}/check.");
        values[1].1 = None;
        assert_eq!(fill_line(line, &values), None);
    }

    /// Chairs look for the page's exact words on the sheet.
    #[test]
    fn the_answers_are_those_of_the_page() {
        let pages = Audience::Chairs
            .templates()
            .map(|it| fill_sheet(it, String::new(), &[]));
        let sources = [
            include_str!("../../../web/src/shared/words/report/en.ts"),
            include_str!("../../../web/src/shared/words/report/es.ts"),
        ];
        let headquarters_words = include_str!("../../../web/src/report/headquarters-words.ts");
        for (sheet, page_source) in pages.iter().zip(sources) {
            let page_source = [page_source, headquarters_words].concat();
            let answers = &sheet.sections[2].items;
            assert_eq!(answers.len(), 6);
            for (answer, _) in answers {
                assert!(page_source.contains(&format!("[\"{answer}\"")), "{answer}");
            }
            let steps = sheet.sections[1]
                .items
                .iter()
                .chain(&sheet.sections[4].items);
            let quoted = steps.filter_map(|(_, text)| {
                let (_, quoted) = text.split_once(['“', '«'])?;
                quoted.split(['”', '»']).next()
            });
            for button in quoted {
                assert!(page_source.contains(&format!("\"{button}")), "{button}");
            }
        }
    }
}
