//! Makes a rehearsal whose nodes run ready for people: its log, its cards and its PDFs.

use super::rehearsal::{Rehearsal, START_STEP};
use super::{reset, staff};
use crate::cli::guided::print;
use crate::cli::headquarters::cards;
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::{CliResult, Output};

impl Rehearsal {
    /// Does what is left once the nodes were started. Returns the cluster's problems.
    pub(super) fn finish_startup(
        &self,
        output: Output,
        card_addresses: &CardAddresses,
    ) -> CliResult<Vec<String>> {
        let cluster = self.cluster();
        cluster.write_environment(card_addresses)?;
        output.say("waiting for the nodes");
        self.folder.run_if_changed(START_STEP, "", || {
            cluster.wait_for_view(|view| view.responding().count() == view.nodes.len())?;
            cluster
                .step("cluster init")
                .option("--key", self.key_file("admin", 1))
                .run(output)?;
            cluster.wait_until_healthy()?;
            staff::activate_cards(output, self)?;
            reset::resend_acts_after_reset(output, self)
        })?;
        self.draw_cards_and_guides(output, card_addresses)?;
        let problems = cluster.wait_until_healthy()?;
        // Only the log knows whether the roster has changed, so every start draws the sheets.
        let folder = &self.folder;
        let key = self.reader_key_file();
        let paper = self.settings.paper;
        print::sheets(
            output,
            folder,
            Some(&cluster),
            key.as_deref(),
            card_addresses,
            paper,
        )?;
        Ok(problems)
    }

    fn draw_cards_and_guides(
        &self,
        output: Output,
        card_addresses: &CardAddresses,
    ) -> CliResult<()> {
        let folder = &self.folder;
        let paper = self.settings.paper;
        if !folder.has(print::CHAIRS_CARDS) || !folder.has(print::HEADQUARTERS_CARDS) {
            folder.mark_undone("print")?;
        }
        // Each amendment adds a file to the bundle.
        let inputs = format!("{card_addresses:?} {paper:?} {:?}", folder.list("bundle"));
        folder.run_if_changed("print", &inputs, || {
            print::cards_and_guides(output, folder, "chairs", card_addresses, paper)?;
            let pdf = cards::draw(
                &self.election,
                &staff::cards(self)?,
                Some(card_addresses),
                paper,
            )?;
            folder.write(print::HEADQUARTERS_CARDS, pdf)
        })
    }
}
