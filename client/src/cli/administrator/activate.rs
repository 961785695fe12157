//! `tally activate`: activates a successor manifest.

use std::path::PathBuf;

use clap::Args;
use receipt::Leaf;
use tlog::SignedNote;

use crate::cli::shared::{ActArgs, CliError, CliResult, ReasonFlag, SigningSession, file_io};

/// Activate a successor manifest that was signed before the night; two administrators sign.
#[derive(Debug, Args)]
#[command(after_help = "\
A successor names the nodes that continue if a majority is lost. The authority signed it before the
night, but no node accepts it without this act.

Example:
  tally activate successor.note --reason 'site A is lost' --key admin-1.key --key admin-2.key")]
pub(crate) struct Activate {
    /// The successor manifest's note.
    manifest: PathBuf,
    #[command(flatten)]
    why: ReasonFlag,
}

impl ActArgs for Activate {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let not_a_successor = || {
            let what = format!("`{}` is not a successor manifest", self.manifest.display());
            CliError::usage(what)
                .advise("give the note that the authority signed, with its line `successor`")
        };
        let note = SignedNote::parse(&file_io::read(&self.manifest)?)
            .map_err(|error| not_a_successor().caused_by(&error))?;
        let leaf = Leaf::parse(&note).map_err(|error| not_a_successor().caused_by(&error))?;
        let manifest = leaf
            .manifest()
            .filter(|manifest| manifest.takes_effect == receipt::VersionStart::OnceActivated)
            .ok_or_else(not_a_successor)?;
        if !leaf.is_of_election(session.election.id(), session.election.genesis()) {
            return Err(not_a_successor().why("it belongs to another election"));
        }
        session.output.say(&format!(
            "successor: manifest {} of {}, {} nodes",
            manifest.version,
            manifest.header.election,
            manifest.nodes.len()
        ));
        Ok(Leaf::Activate(receipt::leaf::Activate {
            header: session.new_header(),
            manifest: note.text_hash(),
            reason: self.why.reason,
        }))
    }
}
