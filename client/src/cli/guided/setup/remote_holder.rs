//! The part of a key holder who works on her own computer.

use receipt::leaf::Role;

use super::answers::Holder;
use super::holders::{LABEL, Label, PresentKey, key_file};
use super::next::{ELSEWHERE, Next, Stage};
use super::{Setup, manifest};
use crate::cli::guided::folder::Folder;
use crate::cli::shared::{Outcome, Output};

/// Makes her keys, or signs if the folder has a manifest.
pub(super) fn run_holder_step(
    options: &Setup,
    output: Output,
    holder_folder: &Folder,
) -> Outcome<Next> {
    let label: Label = holder_folder.read_toml(LABEL)?;
    let Holder { name, id, .. } = &label.holder;
    let (stage, file, text, state) = if holder_folder.has(manifest::CEREMONY) {
        let key = PresentKey {
            file: holder_folder.path(&key_file(Role::Authority)),
            passphrase_files: options.expect_passphrase(output, id)?.files,
        };
        manifest::sign(options, output, holder_folder, &label.holder, key)?;
        let signatures = manifest::signatures(holder_folder, &label.holder)?;
        (
            Stage::Signatures,
            format!("signatures-{id}.txt"),
            signatures,
            vec![format!("{name} has signed.")],
        )
    } else {
        let keys = label.make_keys(options, output, holder_folder)?;
        let lines: Vec<String> = keys
            .iter()
            .map(|(role, key)| format!("key {role} {key}\n"))
            .collect();
        let ids = keys
            .iter()
            .map(|(role, key)| format!("{name}: {role} key {}", key.id()));
        (
            Stage::HolderKeys,
            format!("public-{id}.txt"),
            lines.concat(),
            ids.collect(),
        )
    };
    holder_folder.write(&file, text)?;
    Ok(Next {
        state,
        stage,
        who: "the person who sent you this folder".to_owned(),
        location: ELSEWHERE.to_owned(),
        instructions: vec![
            format!(
                "Send back {}, which has no secret. Keep the rest. That person runs:",
                holder_folder.quoted(&file)
            ),
            format!("  tally election setup FOLDER --hand-in {file}"),
        ],
    })
}
