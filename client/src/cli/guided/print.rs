//! The PDFs for the precincts: the chairs' cards, the guides and the reporting sheets.

use std::path::Path;

use print::pdf::Paper;

use super::cluster::Cluster;
use super::folder::Folder;
use super::step::Step;
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::{CliResult, Output, file_io};

pub(super) const CHAIRS_CARDS: &str = "print/cards-chairs.pdf";
pub(super) const HEADQUARTERS_CARDS: &str = "print/cards-headquarters.pdf";
pub(super) const SHEETS_PDF: &str = "print/sheets.pdf";

/// Writes cards and guides into the inner folder `print`. The inner folder `keys_folder` has the chairs' keys.
pub(super) fn write_cards_and_guides(
    output: Output,
    folder: &Folder,
    keys_folder: &str,
    card_addresses: &CardAddresses,
    paper: Paper,
) -> CliResult<()> {
    output.say("drawing the cards and guides");
    file_io::make_folder(&folder.path("print"))?;
    let cards = Step::new("key cards").operand(folder.path(keys_folder));
    let guide = |command| Step::new(command).options("--readers", &card_addresses.readers_address);
    let volunteers_guide = guide("election guide volunteers");
    for (step, file) in [
        (cards, CHAIRS_CARDS),
        (guide("election guide chairs"), "print/guide-chairs.pdf"),
        (volunteers_guide, "print/guide-volunteers.pdf"),
    ] {
        folder.remove(file)?;
        step.option("--bundle", folder.path("bundle"))
            .card_addresses(card_addresses)
            .options("--report-telephone", &card_addresses.report_telephone)
            .option("--paper", paper.name())
            .option("--out", folder.path(file))
            .run(output)?;
    }
    Ok(())
}

/// Writes each precinct's reporting sheet, and a spare to copy. A running cluster adds its changes of the roster.
pub(super) fn write_sheets(
    output: Output,
    folder: &Folder,
    cluster: Option<&Cluster>,
    read_key: Option<&Path>,
    card_addresses: &CardAddresses,
    paper: Paper,
) -> CliResult<()> {
    const COMMAND: &str = "election sheets";
    output.say("drawing the reporting sheets");
    file_io::make_folder(&folder.path("print"))?;
    let step = || match cluster {
        Some(cluster) => cluster.step(COMMAND),
        None => Step::new(COMMAND).option("--bundle", folder.path("bundle")),
    };
    for (blank, file) in [(None, SHEETS_PDF), (Some("1"), "print/sheet-spare.pdf")] {
        folder.remove(file)?;
        step()
            .options("--blank", blank)
            .options("--read-key", read_key)
            .option("--pages", &card_addresses.first_url)
            .options("--readers", &card_addresses.readers_address)
            .option("--paper", paper.name())
            .option("--out", folder.path(file))
            .run(output)?;
    }
    Ok(())
}
