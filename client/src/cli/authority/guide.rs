//! `tally election guide`: printed instructions for the night, for chairs or for volunteers at headquarters. The texts
//! are in `guide/chairs.rs` and `guide/volunteers.rs`.

mod chairs;
mod volunteers;

use std::path::PathBuf;

use caucus::Telephone;
use clap::{Args, ValueEnum};
use cluster_client::chair;
use jiff::ZonedDateTime;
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

struct GuideInputs {
    election: String,
    results_url: String,
    report_url: String,
    desk_url: String,
    /// Headquarters' telephone public number, or where to find the secret one.
    telephone: String,
    has_embargo: bool,
    /// The planned end of the embargo, if the election names one.
    planned_release: Option<ZonedDateTime>,
    has_contests: bool,
}

#[derive(Serialize)]
struct GuideJson<'a> {
    election: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    telephone: Option<&'a str>,
    sheets: usize,
    file: Option<&'a str>,
}

const SECOND_URL_NAMES: [&str; 2] = [
    "If it has not opened after 10 seconds",
    "Si no se abre en 10 segundos",
];

impl PrintGuide {
    pub(super) fn run(self, output: Output) -> CliResult {
        let election = trust::open_bundle(&self.trust)?.election;
        let rules = election.latest_version().rules();
        let addresses = self.second_pages.addresses(&self.pages, &election)?;
        let base_url = addresses.first_url.as_str();
        let readers_url = self.readers.address();
        let guide = GuideInputs {
            election: rules.title().to_owned(),
            results_url: readers_url.unwrap_or_else(|| base_url.to_owned()),
            report_url: chair::page_url(base_url),
            desk_url: format!("{base_url}/desk"),
            // The number for reports is secret, and a guide is handed around.
            telephone: match (&self.telephone.report_telephone, rules.telephone()) {
                (None, Some(public_number)) => public_number.to_string(),
                (Some(_), _) | (None, None) => {
                    "number on the card / número en la tarjeta".to_owned()
                }
            },
            has_embargo: rules.has_embargo(),
            planned_release: rules.planned_release().and_then(time::zoned),
            has_contests: rules.has_contests(),
        };
        let mut pages = match self.reader {
            Audience::Chairs => chairs::pages(&guide),
            Audience::Volunteers => volunteers::pages(&guide),
        };
        let second_url = addresses.second_url.as_deref();
        let second_url = second_url.map(|url| match self.reader {
            Audience::Chairs => chair::page_url(url),
            Audience::Volunteers => format!("{url}/desk"),
        });
        for (page, name) in pages.iter_mut().zip(SECOND_URL_NAMES) {
            page.banner = banner(&election);
            if let Some(url) = &second_url {
                let url_index = page.details.iter().position(|(_, it)| it.contains("://"));
                let index = url_index.map_or(0, |url_index| url_index + 1);
                page.details.insert(index, (name.to_owned(), url.clone()));
            }
        }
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

/// Adds the advice about contests and about the embargo to the English and the Spanish sheet, if the election has them.
fn with_advice(
    mut pages: [GuidePage; 2],
    guide: &GuideInputs,
    contests_advice: [&str; 2],
    embargo_advice: [&str; 2],
) -> [GuidePage; 2] {
    let mut add_row = |names: [&str; 2], texts: [&str; 2]| {
        for (page, row) in pages.iter_mut().zip(names.into_iter().zip(texts)) {
            page.details.extend(labelled_rows([row]));
        }
    };
    if guide.has_contests {
        add_row(["Contests", "Contiendas"], contests_advice);
    }
    if guide.has_embargo {
        add_row(["Embargo", "Embargo"], embargo_advice);
        if let Some(time) = &guide.planned_release {
            let english = &time.strftime("%b %-d, %-I:%M %p (UTC%:z)").to_string();
            let spanish = &time.strftime("%F, %H:%M (UTC%:z)").to_string();
            let names = ["Planned release", "Publicación prevista"];
            add_row(names, [english, spanish]);
        }
    }
    pages
}

fn steps_section<const STEPS: usize>(title: &str, texts: [&str; STEPS]) -> GuideSection {
    let step = |(number, text): (u8, &str)| (number.to_string(), text.to_owned());
    GuideSection {
        title: title.to_owned(),
        items: (1..).zip(texts).map(step).collect(),
    }
}

fn labelled_rows<const FACTS: usize>(facts: [(&str, &str); FACTS]) -> Vec<(String, String)> {
    let owned_facts = facts.map(|(name, value)| (name.to_owned(), value.to_owned()));
    owned_facts.into()
}
