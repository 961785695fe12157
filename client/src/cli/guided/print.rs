//! The PDFs that need no running node: the chairs' cards and the guides.

use std::fs::File;

use super::folder::Folder;
use super::step::Step;
use crate::cli::headquarters::key::Sheets;
use crate::cli::shared::{OrFail, Outcome, Output, files};

pub(super) const CHAIRS_CARDS: &str = "print/cards-chairs.pdf";
pub(super) const HEADQUARTERS_CARDS: &str = "print/cards-headquarters.pdf";

/// Writes them into the inner folder `print`. The inner folder `keys` has the chairs' keys.
pub(super) fn cards_and_guides(
    output: Output,
    folder: &Folder,
    keys: &str,
    pages: &str,
    paper: Sheets,
) -> Outcome<()> {
    output.say("drawing the cards and guides");
    files::make_folder(&folder.path("print"))?;
    for (step, file) in [
        (
            Step::new("key cards").operand(folder.path(keys)),
            CHAIRS_CARDS,
        ),
        (Step::new("election guide chairs"), "print/guide-chairs.pdf"),
        (
            Step::new("election guide volunteers"),
            "print/guide-volunteers.pdf",
        ),
    ] {
        folder.remove(file)?;
        step.option("--bundle", folder.path("bundle"))
            .option("--pages", pages)
            .option("--paper", paper_name(paper))
            .option("--out", folder.path(file))
            .run(output)?;
        // A live election deletes the chairs' keys next.
        let path = folder.path(file);
        File::open(&path)
            .and_then(|pdf| pdf.sync_all())
            .or_unwritable(&path)?;
    }
    Ok(())
}

/// The value of `--paper`.
pub(super) const fn paper_name(paper: Sheets) -> &'static str {
    match paper {
        Sheets::A4 => "a4",
        Sheets::Letter => "letter",
    }
}
