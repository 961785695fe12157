//! `tally headquarters restore`: restores cards and photographs, which a recovered log does not have.

use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use desk_client::{Desks, NotDone};
use headquarters::{DeskRequest, ImageInfo, Mail};
use merkle::{Hash, sha256};
use note::b64;
use serde::Serialize;

use super::desk_failure;
use super::uploader::Uploader;
use crate::cli::block_on;
use crate::cli::shared::{
    Failure, NetworkAndBundleFlags, OrFail, Outcome, Output, ReadKeyFlag, files, warn,
};

/// Restore cards and photographs after `tally recover start`.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("what").required(true).multiple(true).args(["lists", "images"])))]
#[command(after_help = "\
A recovered log has the reports, but not headquarters' own data. --lists makes the printed cards
work again; `tally headquarters cards` wrote this file. People must choose a new PIN. Cards that
were revoked work again too.

--images restores photographs from a copy of the folder `images` in the data directory of any old
node. Photographs that headquarters already has, or whose sheets are in the log, are skipped. Let
the mailbox program read the mailbox first, because it also knows the senders of mailed
photographs.

Example:
  tally headquarters restore --lists cards.lists
  tally headquarters restore --images copy/images --card-file mailbox.card")]
pub(crate) struct RestoreData {
    /// The saved lists of cards, the oldest first.
    #[arg(long, value_name = "FILE", num_args = 1..)]
    lists: Vec<PathBuf>,
    /// A copy of an old node's folder `images`.
    #[arg(long, value_name = "DIR", requires = "card_file")]
    images: Option<PathBuf>,
    /// A file with the code of a card of the role `mailbox` in its first line.
    #[arg(long, value_name = "FILE")]
    card_file: Option<PathBuf>,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

#[derive(Debug, Default, Serialize)]
struct RestoreCounts {
    /// How many lists of cards work again.
    lists: usize,
    /// How many photographs were put into headquarters' queue.
    photographs: usize,
    /// How many photographs were skipped.
    known: usize,
}

impl RestoreData {
    pub(super) fn run(self, output: Output) -> Outcome {
        let counts = block_on(async {
            let mut counts = RestoreCounts::default();
            if !self.lists.is_empty() {
                counts.lists =
                    resend_lists(&self.remote.network.desk_client()?, &self.lists).await?;
            }
            if let (Some(images), Some(card)) = (&self.images, &self.card_file) {
                let connections = self.reader.connect(output, &self.remote.network)?;
                let uploader = Uploader::open(card, &self.remote, connections).await?;
                restore_photographs(&uploader, images, &mut counts).await?;
            }
            Ok(counts)
        })?;
        output.result("tally.headquarters-restored/v1", &counts, || {
            let (lists, known) = (counts.lists, counts.known);
            let queued = counts.photographs;
            let reminder = if lists > 0 {
                "\nCards that a supervisor had disabled are in these lists too: disable them again."
            } else {
                ""
            };
            format!(
                "{lists} lists of cards work again; {queued} photographs are in headquarters' queue, {known} were already there{reminder}"
            )
        })
    }
}

/// Saves the signed lists of new cards. They contain names and roles, and nothing that can be used to sign in.
pub(super) fn save_lists(lists: &[DeskRequest], file: &Path) -> Outcome<()> {
    let lines = lists.iter().map(serde_json::to_string);
    let lines: Result<Vec<String>, _> = lines.collect();
    let text = lines.or_unwritable(file)?.join("\n") + "\n";
    let open_result = std::fs::OpenOptions::new()
        .create(true)
        .append(true)
        .mode(0o600)
        .open(file);
    let written = open_result.and_then(|mut list_file| {
        list_file.write_all(text.as_bytes())?;
        list_file.sync_all()
    });
    written.or_unwritable(file)
}

/// Sends saved lists again. Returns how many the nodes accepted.
async fn resend_lists(desks: &Desks, list_files: &[PathBuf]) -> Outcome<usize> {
    let mut count = 0_usize;
    for file in list_files {
        for line in files::read_text(file)?.lines() {
            let list: Option<DeskRequest> = serde_json::from_str(line).ok();
            let list = list.filter(|request| matches!(request, DeskRequest::Staff { .. }));
            let list = list.ok_or_else(|| {
                let what = format!("`{}` is not a list of cards", file.display());
                Failure::usage(what)
                    .advise("give the `.lists` file that `tally headquarters cards` wrote")
            })?;
            match desks.ask(None, &list).await {
                Ok(_) => count = count.saturating_add(1),
                // The nodes have a newer list, for example because the command ran before.
                Err(error @ NotDone::Refused { .. }) => {
                    warn(&format!("a list was skipped: {error}"));
                }
                Err(error) => return Err(desk_failure("the cards do not work yet", &error)),
            }
        }
    }
    Ok(count)
}

/// Puts every new photograph of a folder into the queue.
async fn restore_photographs(
    uploader: &Uploader,
    folder: &Path,
    counts: &mut RestoreCounts,
) -> Outcome<()> {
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
            |error: NotDone| desk_failure("headquarters did not accept a photograph", &error);
        let is_known = uploader.has_report_with_image(&b64::encode_hash(&hash))
            || uploader.desks.has_image(&hash).await.map_err(failure)?;
        if is_known {
            counts.known = counts.known.saturating_add(1);
            continue;
        }
        let bytes = std::fs::read(folder.join(&name)).or_unreadable(folder)?;
        if sha256(&bytes) != hash {
            warn(&format!("`{name}` is damaged and was skipped"));
            continue;
        }
        let upload = uploader.enqueue_photograph(restored_mail(&name, &bytes), &bytes);
        upload.await.map_err(failure)?;
        counts.photographs = counts.photographs.saturating_add(1);
    }
    Ok(())
}

/// The item for a photograph whose sender and precinct are unknown.
fn restored_mail(name: &str, bytes: &[u8]) -> Mail {
    let media_type =
        image::guess_format(bytes).map_or("image/jpeg", |format| format.to_mime_type());
    let image = ImageInfo::of(media_type, bytes);
    Mail {
        hash: image.hash.clone(),
        // Each photograph has its own sender, so that the limit for a sender does not apply.
        sender: format!("unknown {}", name.get(..12).unwrap_or(name)),
        subject: "restored after the log was recovered".to_owned(),
        text: String::new(),
        unit: None,
        images: vec![image],
        remarks: vec!["the precinct is unknown; read it from the sheet".to_owned()],
    }
}
