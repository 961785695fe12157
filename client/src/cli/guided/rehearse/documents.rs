//! Draws the PDFs of a rehearsal. It also serves them and the manual, because a browser cannot open the files of a
//! container or of WSL.

use std::path::PathBuf;

use axum::Router;
use axum::response::Html;
use axum::routing::get;
use cluster_client::random::{Random as _, SystemRandom};
use receipt::Leaf;
use rehearsal::local::Rehearsal;
use tower_http::services::ServeDir;

use super::cluster;
use crate::cli::block_on;
use crate::cli::guided::print;
use crate::cli::headquarters::cards;
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::{CliResult, Output, ReadKeyFlag, amendments, installed_docs};

pub(super) const MANUAL_PATH: &str = "manual";

const CARDS_AND_GUIDES: [&str; 4] = [
    print::CHAIRS_CARDS,
    print::HEADQUARTERS_CARDS,
    "print/guide-chairs.pdf",
    "print/guide-volunteers.pdf",
];
const SHEETS: [&str; 2] = [print::SHEETS_PDF, "print/sheet-spare.pdf"];

#[derive(Debug)]
pub(super) struct Documents {
    /// The manual's first page, if it is on this computer.
    pub(super) manual: Option<PathBuf>,
    /// The cards are secret, so the path of the PDFs is random. Only the terminal shows it.
    pub(super) pdf_url_path: String,
    print_folder: PathBuf,
}

impl Documents {
    pub(super) fn of(rehearsal: &Rehearsal) -> Self {
        let secret = u128::from_be_bytes(SystemRandom.id());
        Self {
            manual: installed_docs::manual_index(),
            pdf_url_path: format!("print-{secret:032x}"),
            print_folder: rehearsal.folder.path("print"),
        }
    }

    pub(super) fn routes(&self) -> Router {
        let list = get(async || Html(include_str!("print.html")));
        let print = Router::new()
            .route("/index.html", list)
            .fallback_service(ServeDir::new(&self.print_folder));
        let routes = Router::new().nest_service(&format!("/{}", self.pdf_url_path), print);
        match self.manual.as_ref().and_then(|page| page.parent()) {
            Some(folder) => routes.nest_service(&format!("/{MANUAL_PATH}"), ServeDir::new(folder)),
            None => routes,
        }
    }
}

/// Draws the PDFs that are missing or out of date. Drawing can take minutes, so it first deletes the outdated ones: the
/// folder is served all the time, and an organiser could print cards with an old address.
pub(super) fn draw(
    output: Output,
    rehearsal: &Rehearsal,
    addresses: &CardAddresses,
) -> CliResult<()> {
    let folder = &rehearsal.folder;
    let paper = rehearsal.settings.paper;
    let remove = |files: &[&str]| files.iter().try_for_each(|file| folder.remove(file));
    let inputs = print_inputs(rehearsal, addresses);
    folder.run_if_changed("print", &inputs, || {
        remove(&CARDS_AND_GUIDES)?;
        remove(&SHEETS)
    })?;
    let changes = fetch_changes(output, rehearsal)?;
    if changes.is_none() {
        folder.mark_step_undone("sheets")?;
    }
    // A log without such acts gives an empty text, and no answer must differ from that.
    let inputs = changes
        .as_ref()
        .map_or_else(|| "unknown".to_owned(), |texts| texts.concat());
    folder.run_if_changed("sheets", &inputs, || remove(&SHEETS))?;
    if !CARDS_AND_GUIDES.iter().all(|file| folder.has(file)) {
        print::write_cards_and_guides(output, folder, "chairs", addresses, paper)?;
        let cards = rehearsal.cards()?;
        let pdf = cards::draw(&rehearsal.election, &cards, Some(addresses), paper)?;
        folder.write(print::HEADQUARTERS_CARDS, pdf)?;
    }
    if SHEETS.iter().all(|file| folder.has(file)) {
        return Ok(());
    }
    let needs_nodes = changes.is_none_or(|changes| !changes.is_empty());
    let nodes = needs_nodes.then(|| cluster(rehearsal));
    let key_file = rehearsal.reader_key_file();
    let read_key = key_file.as_deref();
    print::write_sheets(output, folder, nodes.as_ref(), read_key, addresses, paper)
}

/// The values that all PDFs depend on, one in each line.
fn print_inputs(rehearsal: &Rehearsal, addresses: &CardAddresses) -> String {
    let CardAddresses {
        first_url,
        second_url,
        readers_address,
        report_telephone,
    } = addresses;
    let mut lines = vec![rehearsal.settings.paper.name(), first_url.as_str()];
    let optional_values = [second_url, readers_address, report_telephone];
    lines.extend(optional_values.map(|it| it.as_deref().unwrap_or_default()));
    // Each amendment adds a file to the bundle.
    let bundle_files = rehearsal.folder.names_in("bundle");
    lines.extend(bundle_files.iter().map(String::as_str));
    lines.join("\n")
}

/// The texts of the acts that change the sheets. Only the log has them all. `None` if no node has sent it.
fn fetch_changes(output: Output, rehearsal: &Rehearsal) -> CliResult<Option<Vec<String>>> {
    let reader = ReadKeyFlag::new(rehearsal.reader_key_file());
    let leaves = block_on(async {
        let connections = reader.connect(output, &cluster(rehearsal).network_flags()?)?;
        Ok(amendments::fetch_leaves(&connections).await)
    })?;
    let is_change = |leaf: &&Leaf| matches!(leaf, Leaf::Roster(_) | Leaf::Amend(_));
    Ok(leaves.map(|leaves| leaves.iter().filter(is_change).map(Leaf::text).collect()))
}
