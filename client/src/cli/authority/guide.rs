//! `tally election guide`: printed instructions for the night, for chairs or for volunteers at headquarters. The texts
//! are in `guide/chairs.rs` and `guide/volunteers.rs`.

mod chairs;
mod volunteers;

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use client_core::chair;
use jiff::Zoned;
use pdf::{Guide as Sheet, Section, banner};

use crate::cli::shared::card_addresses::{SecondPages, web_address};
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{Exit, Facts, OrFail, Outcome, Output, Trust, files, time, trust};

/// Print instructions for the night, for chairs or for volunteers at headquarters.
#[derive(Debug, Args)]
#[command(after_help = "\
Writes one PDF with two sheets, in English and in Spanish. They show the election, the addresses of
its pages, and headquarters' telephone number from the rule file. They contain no secret: print as
many as you need.

Examples:
  tally election guide chairs --bundle caucus-bundle --pages https://report.example --out chairs.pdf
  tally election guide volunteers --bundle caucus-bundle --pages https://report.example --out room.pdf")]
pub(crate) struct Guide {
    /// The readers of the guide.
    #[arg(value_enum)]
    reader: Reader,
    /// The address of the pages, such as `https://report.example`.
    #[arg(long, env = "TALLY_PAGES", hide_env_values = true, value_name = "URL", value_parser = web_address)]
    pages: String,
    #[command(flatten)]
    second: SecondPages,
    /// The PDF to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// The paper size.
    #[arg(long, value_enum, default_value_t = PaperSize::Letter)]
    paper: PaperSize,
    #[command(flatten)]
    trust: Trust,
}

/// The readers of a guide.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Reader {
    /// The chairs of precincts.
    Chairs,
    /// Operators and reviewers at headquarters.
    Volunteers,
}

/// The names and addresses printed on the sheets.
struct GuideFacts {
    /// The election's title.
    election: String,
    /// The results page.
    results: String,
    /// The chairs' page.
    report: String,
    /// Headquarters' page.
    desk: String,
    /// Headquarters' telephone number, or a line to write it on.
    telephone: String,
    /// The planned end of the embargo, if there is one.
    embargo: Option<Zoned>,
    /// Whether a sheet has several contests.
    has_contests: bool,
}

impl Guide {
    pub(super) fn run(self, output: Output) -> Outcome {
        let election = trust::open_folder(&self.trust)?.election;
        let rules = election.latest().rules();
        let addresses = self.second.addresses(&self.pages, &election)?;
        let pages = addresses.first.as_str();
        let guide = GuideFacts {
            election: rules.title().to_owned(),
            results: pages.to_owned(),
            report: chair::address_of(pages),
            desk: format!("{pages}/desk"),
            telephone: rules
                .telephone()
                .map_or_else(|| "_".repeat(20), ToString::to_string),
            embargo: rules.embargo().and_then(time::zoned),
            has_contests: rules.has_contests(),
        };
        let sheets = match self.reader {
            Reader::Chairs => chairs::sheets(&guide),
            Reader::Volunteers => volunteers::sheets(&guide),
        };
        let sheets = with_second(sheets, addresses.second.as_deref(), self.reader);
        let sheets = sheets.map(|sheet| Sheet {
            banner: banner(&election),
            ..sheet
        });
        let pdf = pdf::guides(self.paper.into(), &sheets)
            .or_fail(Exit::Failed, "the guide was not drawn")?;
        files::write_new(&self.out, &pdf)?;
        let facts = Facts::default()
            .with("election", election.id().as_str())
            .with_any("telephone", rules.telephone().map(ToString::to_string))
            .with("sheets", sheets.len())
            .with("file", &self.out);
        output.facts("tally.guide/v1", "", &facts)
    }
}

/// Adds the second address below the first.
fn with_second(mut sheets: [Sheet; 2], second: Option<&str>, reader: Reader) -> [Sheet; 2] {
    let Some(second) = second else {
        return sheets;
    };
    let page = match reader {
        Reader::Chairs => chair::address_of(second),
        Reader::Volunteers => format!("{second}/desk"),
    };
    let names = [
        "If it has not opened after 10 seconds",
        "Si no se abre en 10 segundos",
    ];
    for (sheet, name) in sheets.iter_mut().zip(names) {
        let first = sheet
            .facts
            .iter()
            .position(|(_, value)| value.contains("://"));
        let index = first.map_or(0, |first| first + 1);
        sheet.facts.insert(index, (name.to_owned(), page.clone()));
    }
    sheets
}

/// Adds the embargo to the English and the Spanish sheet, with this advice.
fn with_embargo(mut sheets: [Sheet; 2], guide: &GuideFacts, advice: [&str; 2]) -> [Sheet; 2] {
    const PLANNED: [(&str, &str); 2] = [
        ("Planned release", "%b %-d, %-I:%M %p (UTC%:z)"),
        ("Publicación prevista", "%F, %H:%M (UTC%:z)"),
    ];
    if let Some(time) = &guide.embargo {
        for ((sheet, advice), (name, format)) in sheets.iter_mut().zip(advice).zip(PLANNED) {
            let planned = time.strftime(format).to_string();
            sheet
                .facts
                .extend(facts([("Embargo", advice), (name, &planned)]));
        }
    }
    sheets
}

/// Adds this advice to the English and the Spanish sheet, if the election has contests.
fn with_contests(mut sheets: [Sheet; 2], guide: &GuideFacts, advice: [&str; 2]) -> [Sheet; 2] {
    if guide.has_contests {
        let translations = ["Contests", "Contiendas"].into_iter().zip(advice);
        for (sheet, fact) in sheets.iter_mut().zip(translations) {
            sheet.facts.extend(facts([fact]));
        }
    }
    sheets
}

/// Numbered steps.
fn steps<const STEPS: usize>(title: &str, texts: [&str; STEPS]) -> Section {
    let items = (1..).zip(texts);
    Section {
        title: title.to_owned(),
        items: items
            .map(|(number, text): (u8, _)| (number.to_string(), text.to_owned()))
            .collect(),
    }
}

/// The page's messages, each with its meaning for the reader.
fn answers<const ANSWERS: usize>(title: &str, texts: [(&str, &str); ANSWERS]) -> Section {
    Section {
        title: title.to_owned(),
        items: facts(texts),
    }
}

fn facts<const FACTS: usize>(facts: [(&str, &str); FACTS]) -> Vec<(String, String)> {
    let facts = facts.into_iter();
    facts
        .map(|(name, value)| (name.to_owned(), value.to_owned()))
        .collect()
}
