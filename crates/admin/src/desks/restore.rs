//! Gives headquarters its cards and photographs again, which a recovered log does not have.

use std::path::Path;

use cluster_client::{CliResult, Narrator, OrFail as _};
use headquarters::{DeskRequest, PersonNumber};
use tlog::{Hash, b64, sha256};

use super::{DeskClient, DeskError, desk_failure};

#[derive(Debug, Clone, Copy, Default)]
pub struct PhotographCounts {
    pub restored: usize,
    /// Those that headquarters already has, or whose sheets are in the log.
    pub known: usize,
}

/// Sends signed lists of cards again. Returns how many the nodes accepted.
pub async fn resend_lists(
    desks: &DeskClient,
    notes: Vec<String>,
    lost_cards: &[PersonNumber],
    narrator: impl Narrator,
) -> CliResult<usize> {
    let mut count = 0_usize;
    for note in notes {
        let lost = lost_cards.to_vec();
        let request = DeskRequest::RestoreStaff { note, lost };
        match desks.ask(None, &request).await {
            Ok(_) => count = count.saturating_add(1),
            // The nodes have a newer list, for example because the command ran before.
            Err(error @ DeskError::Refused { .. }) => {
                narrator.warn(&format!("a list was skipped: {error}"));
            }
            Err(error) => return Err(desk_failure("the cards do not work yet", &error)),
        }
    }
    Ok(count)
}

/// Puts every new photograph of a folder into the queue.
///
/// `is_reported` takes a photograph's hash in base64, and says whether its sheet is in the log. `announce` takes a
/// file's name and bytes, and sends its item.
pub async fn restore_photographs(
    desks: &DeskClient,
    folder: &Path,
    is_reported: impl Fn(&str) -> bool,
    announce: impl AsyncFn(&str, &[u8]) -> Result<(), DeskError>,
    narrator: impl Narrator,
) -> CliResult<PhotographCounts> {
    let mut counts = PhotographCounts::default();
    let mut names: Vec<String> = std::fs::read_dir(folder)
        .or_unreadable(folder)?
        .filter_map(|entry| entry.ok()?.file_name().into_string().ok())
        .collect();
    names.sort();
    for name in names {
        let Some(hash) = Hash::from_hex(&name) else {
            continue;
        };
        let failure =
            |error: DeskError| desk_failure("headquarters did not accept a photograph", &error);
        let image = b64::encode_hash(&hash);
        if is_reported(&image) || desks.has_image(&hash).await.map_err(failure)? {
            counts.known = counts.known.saturating_add(1);
            continue;
        }
        let bytes = std::fs::read(folder.join(&name)).or_unreadable(folder)?;
        if sha256(&bytes) != hash {
            narrator.warn(&format!("`{name}` is damaged and was skipped"));
            continue;
        }
        announce(&name, &bytes).await.map_err(failure)?;
        desks.send_image(&bytes).await.map_err(failure)?;
        counts.restored = counts.restored.saturating_add(1);
    }
    Ok(counts)
}
