//! The part of a key holder who works on her own computer.

use receipt::leaf::Role;

use super::answers::Holder;
use super::holders::{HolderMarker, LocalKey, MARKER_FILE, key_file};
use super::next_step::{NextStep, SETUP_COMPUTER, Stage};
use super::{Setup, manifest};
use crate::cli::guided::folder::Folder;
use crate::cli::shared::{CliResult, Output, container};

/// Makes her keys, or signs if the folder has a manifest.
pub(super) fn run_holder_step(
    options: &Setup,
    output: Output,
    dir: &Folder,
) -> CliResult<NextStep> {
    let marker: HolderMarker = dir.read_toml(MARKER_FILE)?;
    let Holder { name, id, .. } = &marker.holder;
    let (stage, file, text, state) = if dir.has(manifest::CEREMONY_DIR) {
        let key = LocalKey {
            file: dir.path(&key_file(Role::Authority)),
            passphrase_files: options.require_passphrase_source(output, id)?.files,
        };
        manifest::sign(options, output, dir, &marker.holder, key)?;
        let signatures = manifest::signatures(dir, &marker.holder)?;
        let file = format!("signatures-{id}.txt");
        let state = vec![format!("{name} has signed.")];
        (Stage::Signatures, file, signatures, state)
    } else {
        container::expect_persistent(dir.root())?;
        let keys = marker.make_keys(options, output, dir)?;
        let lines = keys.iter().map(|(role, key)| format!("key {role} {key}\n"));
        let lines: Vec<String> = lines.collect();
        let ids = keys
            .iter()
            .map(|(role, key)| format!("{name}: {role} key {}", key.id()));
        let file = format!("public-{id}.txt");
        (Stage::HolderKeys, file, lines.concat(), ids.collect())
    };
    dir.write(&file, text)?;
    Ok(NextStep {
        state,
        stage,
        who: "the person who sent you this folder".to_owned(),
        location: SETUP_COMPUTER.to_owned(),
        instructions: vec![
            format!(
                "Send back {}, which has no secret. Keep the rest. That person runs:",
                dir.quoted_path(&file)
            ),
            format!("  tally election setup FOLDER --hand-in {file}"),
        ],
    })
}
