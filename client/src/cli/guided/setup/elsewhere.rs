//! The part of a key holder who works on her own computer.

use receipt::leaf::Role;

use super::answers::Holder;
use super::holders::{LABEL, Label, PresentKey, key_file};
use super::next::{ELSEWHERE, Next, Stage};
use super::{Setup, manifest};
use crate::cli::guided::folder::Folder;
use crate::cli::shared::{Outcome, Output};

/// Makes her keys, or signs if the folder has a manifest.
pub(super) fn work(options: &Setup, output: Output, own: &Folder) -> Outcome<Next> {
    let label: Label = own.read_toml(LABEL)?;
    let Holder { name, id, .. } = &label.holder;
    let (stage, file, text, state) = if own.has(manifest::CEREMONY) {
        let key = PresentKey {
            file: own.path(&key_file(Role::Authority)),
            passphrase_files: options.expect_passphrase(output, id)?.files,
        };
        manifest::sign(options, output, own, &label.holder, key)?;
        let signatures = manifest::signatures(own, &label.holder)?;
        (
            Stage::Signatures,
            format!("signatures-{id}.txt"),
            signatures,
            vec![format!("{name} has signed.")],
        )
    } else {
        let keys = label.make_keys(options, output, own)?;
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
    own.write(&file, text)?;
    Ok(Next {
        state,
        stage,
        who: "the person who sent you this folder".to_owned(),
        place: ELSEWHERE.to_owned(),
        instructions: vec![
            format!(
                "Send back {}, which has no secret. Keep the rest. That person runs:",
                own.quoted(&file)
            ),
            format!("  tally election setup FOLDER --hand-in {file}"),
        ],
    })
}
