//! `tally enrol`: adds a key for a slot or a role.

use std::path::PathBuf;

use caucus::Slot;
use clap::Args;
use receipt::Leaf;
use receipt::leaf::{KeyReference, Role};

use super::key;
use crate::cli::shared::{ActArgs, CliResult, ReasonFlag, SigningSession, file_io};

/// Add a person's key, for example to replace a publisher who is ill; two registrars sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The key can sign as soon as this act is recorded. Its holder makes it with `tally key new` and gives
you the public key that the command prints.

To replace a publisher who is ill, the substitute makes a key, and two registrars enrol it. The ill
person is not needed. `tally election show` prints the election's NAME. Other roles work alike.
  tally key new --election NAME --person maria --out maria.key > maria.pub
  tally enrol --role publisher --verifier maria.pub --reason 'stands in for Lee' \\
      --key registrar-1.key --key registrar-2.key
The ill person's key stays valid, unless you run `tally revoke`. If publishers sign in at /desk,
print the substitute a card with `tally headquarters cards` instead.

Example for a chair:
  tally enrol --unit P-0001 --slot a --verifier new.pub --reason 'phone lost, seen in person' \\
      --key registrar-1.key --key registrar-2.key")]
pub(crate) struct Enrol {
    /// The precinct that gets the key.
    #[arg(long, requires = "slot", conflicts_with = "role")]
    unit: Option<String>,
    /// The slot: `a` for the chair, `b` for the sealed spare, `s` for the secretary.
    #[arg(long, value_parser = key::parse_slot)]
    slot: Option<Slot>,
    /// The role that gets the key: admin, observer, operator, publisher, registrar, reviewer, or reader under an embargo.
    #[arg(long, required_unless_present = "unit", value_parser = key::parse_role)]
    role: Option<Role>,
    /// A file with the public key, as `tally key new` prints it.
    #[arg(long, value_name = "FILE")]
    verifier: PathBuf,
    /// A file with the public key that it replaces.
    #[arg(long, value_name = "FILE")]
    replaces: Option<PathBuf>,
    #[command(flatten)]
    why: ReasonFlag,
}

impl ActArgs for Enrol {
    const READS_FIGURES: bool = false;

    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let unit = session.optional_unit_id(self.unit.as_deref()).await?;
        let replaces = self.replaces.as_deref().map(file_io::read_verifier);
        Ok(Leaf::Enrol(receipt::leaf::Enrol {
            header: session.new_header(),
            purpose: key::key_purpose(unit.zip(self.slot), self.role)?,
            key: file_io::read_verifier(&self.verifier)?,
            replaces: replaces.transpose()?.as_ref().map(KeyReference::from),
            reason: self.why.reason,
        }))
    }
}
