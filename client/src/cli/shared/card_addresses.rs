//! The two addresses on cards and guides. A browser may try only one machine behind a name, so a first visit needs a
//! second name that leads to other machines. Beside them stand the public's address and the telephone number for reports.

use admin::health;
use caucus::{Slot, Telephone};
use clap::Args;
use print::pdf;
use receipt::{Election, ElectionKind};

use super::{CliError, CliResult, args, warn};

/// The addresses of the pages, each without a slash at its end.
#[derive(Debug, Clone)]
pub(crate) struct CardAddresses {
    pub(crate) first_url: String,
    pub(crate) second_url: Option<String>,
    /// The address that setup passes to each [`ReadersFlag`].
    pub(crate) readers_address: Option<String>,
    /// The number that setup passes to each [`ReportTelephoneFlag`].
    pub(crate) report_telephone: Option<String>,
}

/// The flag of every command that prints paper for chairs.
#[derive(Debug, Args)]
pub(crate) struct ReportTelephoneFlag {
    /// The telephone number for reports. It stands only on the cards and the telephone codes, so that strangers cannot jam it.
    #[arg(long, env = "TALLY_REPORT_TELEPHONE", value_name = "NUMBER", value_parser = args::parse_telephone)]
    pub(crate) report_telephone: Option<Telephone>,
}

impl ReportTelephoneFlag {
    /// The number that chairs call: this one, or else the election's public one.
    pub(crate) fn number<'e>(&'e self, election: &'e Election) -> Option<&'e str> {
        let public = election.latest_version().rules().telephone();
        let number = self.report_telephone.as_ref().or(public);
        number.map(Telephone::as_str)
    }
}

/// The flag of every command that prints where people check a code.
#[derive(Debug, Args)]
pub(crate) struct ReadersFlag {
    /// The address for the press and the public, such as `https://results.example`. People check their codes there.
    #[arg(long, env = "TALLY_READERS", value_name = "URL")]
    readers: Option<health::WebSite>,
}

impl ReadersFlag {
    pub(crate) fn address(&self) -> Option<String> {
        self.readers.as_ref().map(ToString::to_string)
    }
}

/// The flag that stands beside every `--pages`.
#[derive(Debug, Args)]
pub(crate) struct SecondPagesFlag {
    /// A second address of the pages, on other machines, such as `https://report2.example`. People use it if the first
    /// does not open.
    #[arg(long, env = "TALLY_SECOND_PAGES", value_name = "URL", value_parser = parse_web_address)]
    second_pages: Option<String>,
}

impl SecondPagesFlag {
    /// Both addresses. It warns if they are not fit for a live election.
    pub(crate) fn addresses(&self, first: &str, election: &Election) -> CliResult<CardAddresses> {
        let trim = |address: &str| address.trim_end_matches('/').to_owned();
        let first = trim(first);
        let second = self.second_pages.as_deref().map(trim);
        if let Some(second) = &second
            && second.eq_ignore_ascii_case(&first)
        {
            let what = "--pages and --second-pages are the same address";
            let advice = "give a second name that leads to other machines";
            return Err(CliError::usage(what).advise(advice));
        }
        if election.kind() == ElectionKind::Live {
            let urls = second.iter().chain([&first]);
            for url in urls.filter(|it| it.starts_with("http:")) {
                warn(&format!(
                    "`{url}` is not encrypted; give an address with https:// for a live election"
                ));
            }
            if second.is_none() {
                warn(
                    "without --second-pages URL, one dead machine can keep people from opening the page",
                );
            }
        }
        Ok(CardAddresses {
            first_url: first,
            second_url: second,
            readers_address: None,
            report_telephone: None,
        })
    }
}

impl CardAddresses {
    /// The addresses on one card. The server of a page can take the keys of cards, so the secretary begins at the other
    /// address, and no single machine gets both keys of a precinct.
    pub(crate) fn for_slot(&self, slot: Slot) -> Self {
        let mut addresses = self.clone();
        if let (Slot::S, Some(second)) = (slot, &mut addresses.second_url) {
            std::mem::swap(&mut addresses.first_url, second);
        }
        addresses
    }

    /// A card's second code. `link` makes its content from an address, and `path` is the page that people can type.
    pub(crate) fn second_qr(
        &self,
        path: &str,
        link: impl Fn(&str) -> String,
    ) -> Option<pdf::SecondQr> {
        let second = self.second_url.as_ref()?;
        Some(pdf::SecondQr {
            qr_text: link(second),
            advice: vec![
                "If the page has not opened after 10 seconds, scan this code, or go to the address below.".to_owned(),
                "Si la página no se abre en 10 segundos, escanee este código o vaya a la dirección de abajo.".to_owned(),
            ],
            address: format!("{second}{path}"),
        })
    }
}

pub(crate) fn parse_web_address(text: &str) -> Result<String, &'static str> {
    let advice = "give an address such as `https://report.example`";
    let address = reqwest::Url::parse(text).map_err(|_| advice)?;
    let is_web = matches!(address.scheme(), "https" | "http") && address.fragment().is_none();
    is_web.then(|| text.to_owned()).ok_or(advice)
}
