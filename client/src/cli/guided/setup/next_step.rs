//! The step with which a run ends: what is next, who does it, and where.

use serde::Serialize;

use crate::cli::shared::{CliResult, Exit, Output, Rows};

/// The steps, in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, derive_more::Display)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Stage {
    #[display("step 1 of 6: the key holders make their keys")]
    HolderKeys,
    #[display("step 2 of 6: the administrator makes the machines' keys")]
    MachineKeys,
    #[display("step 3 of 6: two key holders proofread and sign the election")]
    Signatures,
    #[display("step 4 of 6: the chairs' cards")]
    Cards,
    #[display("step 5 of 6: install the machines")]
    Machines,
    #[display("step 6 of 6: start the cluster and make headquarters' cards")]
    Start,
    #[display("before the night")]
    Done,
}

impl Stage {
    pub(super) fn announce(self, output: Output) {
        output.say(&format!("\n== {self}"));
    }
}

pub(super) const THIS_COMPUTER: &str = "this computer";
pub(super) const THIS_OR_OWN_COMPUTER: &str = "this computer, or their own";
pub(super) const SETUP_COMPUTER: &str = "the computer with the election's folder";

#[derive(Debug, Serialize)]
pub(super) struct NextStep {
    /// Sentences that name the finished steps of setup.
    pub(super) state: Vec<String>,
    #[serde(rename = "next")]
    pub(super) stage: Stage,
    pub(super) who: String,
    #[serde(rename = "where")]
    pub(super) location: String,
    /// Sentences, and commands that are indented.
    pub(super) instructions: Vec<String>,
}

const SCHEMA: &str = "tally.election-setup/v1";

impl NextStep {
    /// Leaves out the preparations for the night, which has begun.
    pub(super) fn show_after_opening(&self, output: Output) -> CliResult<Exit> {
        output.print_result(SCHEMA, self, || {
            let next = "The election has opened. `tally results` shows the results, and whether they are certified.";
            format!("{}\n{next}", self.state.join("\n"))
        })
    }

    pub(super) fn show(&self, output: Output) -> CliResult<Exit> {
        output.print_result(SCHEMA, self, || {
            let rows = Rows::default()
                .row("Next", self.stage.to_string())
                .row("Who", self.who.as_str())
                .row("Where", self.location.as_str());
            let parts = [&self.state, &rows.lines(), &self.instructions];
            parts
                .map(|lines| format!("\n{}\n", lines.join("\n")))
                .concat()
        })
    }
}
