//! Deletes the personal data of headquarters. After the election is closed, two registrars can have it deleted: who
//! worked here, who called from which number, who wrote, and which photographs came. The statistics over all items and
//! the released copies of sheets remain.
//!
//! ```text
//! precinct-tally/forget/v1 LF
//! JSON of Forget LF
//! ```
//! This module deletes the rows. The nodes then make sure that none of their files still contains them.

use ledger::{Fault, Tables};
use serde::{Deserialize, Serialize};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::signed_requests::Signable;
use crate::state::rows::{DELETIONS, Deletions, ITEM_COUNTS, Rows};

const MIN_REGISTRARS: usize = 2;

/// A request to delete all personal data of headquarters.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Forget {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// The number of this deletion, from 1. A request that was signed for one deletion cannot delete data that came
    /// later.
    pub time: u64,
}

impl Signable for Forget {
    const FIRST_LINE: &'static str = "precinct-tally/forget/v1";
}

impl<T: Tables> Rows<'_, T> {
    /// Deletes all personal data, unless the election or a dispute is open.
    pub(crate) fn delete_personal_data(&mut self, note: &str) -> Result<DeskReply, CommandError> {
        let Forget { time: number, .. } = self.verify_registrars(note, MIN_REGISTRARS)?;
        let deletions = self.get(DELETIONS, "")?.unwrap_or_default();
        if number == deletions.times {
            // The same request came again, because its answer was lost.
            return Ok(DeskReply::DONE);
        }
        if Some(number) != deletions.times.checked_add(1) {
            let next = deletions.times.saturating_add(1);
            let why = format!("this was signed for the wrong deletion: sign for number {next}");
            return Err(Refusal::malformed(why).into());
        }
        if let Some(why) = self.deletion_blocker()? {
            return Err(Refusal::StillOpen { why }.into());
        }
        let mut kept_rows = self.keep_released_scans()?;
        kept_rows.extend([ITEM_COUNTS.full_key(""), DELETIONS.full_key("")]);
        self.remove_all_but(&kept_rows)?;
        let at = self.now;
        self.put(DELETIONS, "", &Deletions { times: number, at });
        Ok(DeskReply::DONE)
    }

    /// Why personal data may still be needed: the election has no `close` leaf, or a dispute has no answer.
    pub(crate) fn deletion_blocker(&self) -> Result<Option<String>, Fault> {
        let ledger = self.ledger();
        if ledger.first_close()?.is_none() {
            let why = "the election is open: two publishers end it with `tally close`";
            return Ok(Some(why.to_owned()));
        }
        Ok(match ledger.unit_counts()?.disputed {
            0 => None,
            1 => Some("a dispute about one precinct has no answer yet".to_owned()),
            units => Some(format!(
                "disputes about {units} precincts have no answer yet"
            )),
        })
    }
}
