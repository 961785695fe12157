//! What a rehearsal prints when it is ready: its addresses, and what to try first.

use caucus::Slot;
use cluster_client::{chair, shell};
use headquarters::Role::{Operator, Publisher, Reviewer, Supervisor};
use rehearsal::local::{Proxy, Rehearsal};
use serde::Serialize;

use super::documents::{Documents, MANUAL_PATH};
use super::{Rehearse, card_addresses, drill};
use crate::cli::headquarters::cards::sign_in_link;
use crate::cli::shared::{CliResult, Output, Passphrases, container};

/// The addresses of a rehearsal. Those of people open a page with their card.
#[derive(Debug, Serialize)]
struct Welcome {
    folder: String,
    fingerprint: String,
    pages: String,
    second_pages: Option<String>,
    readers: String,
    health: String,
    /// The first page of the manual, if it is on this computer.
    manual: Option<String>,
    /// The same page in a browser, and the list of the PDFs.
    manual_url: Option<String>,
    print_url: String,
    unit: String,
    precinct: String,
    chair: String,
    secretary: String,
    headquarters: Vec<DeskLink>,
    /// The precincts with cards that are not in the folder `print`.
    later_cards: Vec<String>,
}

#[derive(Debug, Serialize)]
struct DeskLink {
    name: String,
    link: String,
}

impl Rehearse {
    pub(super) fn welcome(
        &self,
        output: Output,
        rehearsal: &Rehearsal,
        proxy: &Proxy,
        documents: &Documents,
    ) -> CliResult {
        let addresses = card_addresses(proxy);
        let fingerprint = rehearsal.fingerprint();
        let reissued = rehearsal.units_with_later_cards()?;
        let unit = rehearsal.user_unit()?;
        let link = |extension: &str, address: &str| {
            let name = format!("chairs/{}.{extension}", unit.id);
            let key = Passphrases::default().open_signer(output, &rehearsal.folder.path(&name));
            key.map(|key| chair::page_url_with_key(address, &key, fingerprint))
        };
        let health = proxy.public_address(rehearsal.settings.ports.health_address());
        let manual = documents.manual.as_ref();
        let welcome = Welcome {
            folder: rehearsal.folder.root().display().to_string(),
            fingerprint: fingerprint.to_string(),
            unit: unit.id.to_string(),
            precinct: unit.name.clone(),
            chair: link("key", &addresses.first_url)?,
            secretary: link("s.key", &addresses.for_slot(Slot::S).first_url)?,
            headquarters: desk_links(rehearsal, &addresses.first_url)?,
            later_cards: reissued.iter().map(ToString::to_string).collect(),
            pages: addresses.first_url,
            second_pages: addresses.second_url,
            readers: addresses.readers_address.unwrap_or_default(),
            health: format!("http://{health}/"),
            manual: manual.map(|page| page.display().to_string()),
            manual_url: manual.map(|_| format!("http://{health}/{MANUAL_PATH}/index.html")),
            print_url: format!("http://{health}/{}/index.html", documents.pdf_url_path),
        };
        let has_drill_ended = self.drill && drill::has_ended(rehearsal);
        output.print_result("tally.rehearsal/v1", &welcome, || {
            let text = if self.drill {
                welcome.drill_text(rehearsal, self.import.protections.embargo, has_drill_ended)
            } else {
                welcome.text(rehearsal, proxy)
            };
            let warning =
                is_temporary(rehearsal, proxy).then_some(include_str!("welcome-container.txt"));
            text + warning.unwrap_or_default()
        })
    }
}

/// Whether the rehearsal's folder is deleted with its container.
pub(super) fn is_temporary(rehearsal: &Rehearsal, proxy: &Proxy) -> bool {
    proxy.is_in_container() && !container::is_mounted(rehearsal.folder.root())
}

/// Two people of each role are enough for every act.
fn desk_links(rehearsal: &Rehearsal, pages: &str) -> CliResult<Vec<DeskLink>> {
    let cards = rehearsal.cards()?;
    let roles = [Publisher, Operator, Reviewer, Supervisor].into_iter();
    let chosen = roles.flat_map(|role| cards.iter().filter(move |card| card.role == role).take(2));
    let links = chosen.map(|card| DeskLink {
        name: card.name.clone(),
        link: sign_in_link(pages, card),
    });
    Ok(links.collect())
}

impl Welcome {
    fn later_cards_warning(&self) -> String {
        if self.later_cards.is_empty() {
            return String::new();
        }
        format!(
            "\n            It lacks the cards made later for {}. Keep those on paper: a card that they\n            \
             replaced no longer works. `tally key replace` prints another.",
            self.later_cards.join(", ")
        )
    }

    fn manual(&self) -> &str {
        let fallback = "is in the package; in the source code, `ops/manual` builds it";
        self.manual_url.as_deref().unwrap_or(fallback)
    }

    fn desk_lines(&self) -> String {
        let desks = self.headquarters.iter();
        let desks = desks.map(|desk| format!("   {:<13} {}", desk.name, desk.link));
        desks.collect::<Vec<_>>().join("\n")
    }

    fn drill_text(&self, rehearsal: &Rehearsal, has_embargo: bool, has_ended: bool) -> String {
        let chairs = if has_ended {
            "The scripted chairs have finished, and the desks are open."
        } else {
            "Scripted chairs are reporting now, and some make mistakes."
        };
        let unpublished =
            "\n   The public gets no figure until both publishers choose \"Show results\".";
        format!(
            include_str!("welcome-drill.txt"),
            title = rehearsal.election.latest_version().rules().title(),
            readers = self.readers,
            health = self.health,
            chairs = chairs,
            publication = if has_embargo { unpublished } else { "" },
            desks = self.desk_lines(),
            folder = shell::quote_path(rehearsal.folder.root().components().as_path()),
            precinct = self.precinct,
            unit = self.unit,
            chair = self.chair,
            score = drill::score_command(rehearsal),
            manual = self.manual(),
        )
    }

    fn text(&self, rehearsal: &Rehearsal, proxy: &Proxy) -> String {
        let phones = if proxy.lan_ip.is_some() {
            "scan a card on this network. There is no certificate, so offline reload and\n            \
             security keys do not work, and others on the network can read what is sent"
        } else if proxy.is_in_container() {
            "cannot reach these addresses; the manual's page \"Get Tally\" says how to let them in"
        } else {
            "cannot reach these addresses; run it again with --lan before you print cards"
        };
        let folder = shell::quote_path(rehearsal.folder.root().components().as_path());
        let afterwards = if rehearsal.settings.list_hash.is_some() {
            format!("The night   tally election setup {folder}")
        } else {
            "Your list   tally rehearse precincts.xlsx --out NEW-FOLDER".to_owned()
        };
        let embargo = rehearsal.reader_key_file().map_or_default(|key| {
            let key = shell::quote_path(key);
            format!("\nEmbargo     unpublished figures need a key: tally results --unreleased --read-key {key}")
        });
        format!(
            include_str!("welcome.txt"),
            title = rehearsal.election.latest_version().rules().title(),
            precinct = self.precinct,
            unit = self.unit,
            chair = self.chair,
            secretary = self.secretary,
            desks = self.desk_lines(),
            readers = self.readers,
            health = self.health,
            phones = phones,
            print = self.print_url,
            manual = self.manual(),
            later_cards = self.later_cards_warning(),
            folder = folder,
            embargo = embargo,
            afterwards = afterwards,
            kept = if is_temporary(rehearsal, proxy) {
                ""
            } else {
                " All reports are kept."
            },
        )
    }
}
