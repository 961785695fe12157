//! Encodes and decodes commands as `tally.log.v1.Command`, the permanent format of the log.
//!
//! A command is encoded once, where it is proposed. The same bytes go to the log, to the peers and
//! to `apply`. Raft's own messages are in `wire.rs`.

use bytes::Bytes;
use prost::Message;

use ledger::{Command, CommandBody, RuleLevel, UnixMillis};
use proto::log;

/// Largest encoded command, in bytes: the limit for one log entry on disk, less what the entry
/// itself adds. The largest real command carries a manifest with its roster and roll, which for
/// 1,765 units come to about 1 MiB.
pub const MAX_COMMAND_BYTES: usize = 15 * 1024 * 1024;

/// Why bytes are not a valid command, or a command cannot be encoded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CodecError {
    #[error("not a `tally.log.v1.Command`: {0}")]
    Malformed(#[from] prost::DecodeError),
    /// The act is missing, or it is one of a later version.
    #[error("the command's act is missing or unknown to this version")]
    NoAct,
    #[error("a command of {bytes} bytes; the most is {MAX_COMMAND_BYTES}")]
    TooLarge { bytes: usize },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecodedEntry {
    /// The command for the ledger. If there is one for headquarters, this is an empty note, which
    /// the ledger refuses. Releases without headquarters refuse it as well, so the state without
    /// leaves stays the same on all nodes.
    pub command: Command,
    pub headquarters: Option<Bytes>,
    /// The rule level for the entries after this one, if this one raises it.
    pub rule_level: Option<RuleLevel>,
}

pub fn encode(command: Command) -> Result<Bytes, CodecError> {
    encode_with(command, Bytes::new(), None)
}

/// Encodes a command that raises the rule level for the entries after it.
pub fn encode_with_level(command: Command, level: RuleLevel) -> Result<Bytes, CodecError> {
    encode_with(command, Bytes::new(), Some(level))
}

pub fn encode_headquarters(at: UnixMillis, json: Bytes) -> Result<Bytes, CodecError> {
    encode_with(Command::note(at, Vec::new()), json, None)
}

fn encode_with(
    command: Command,
    headquarters: Bytes,
    rule_level: Option<RuleLevel>,
) -> Result<Bytes, CodecError> {
    let act = match command.body {
        CommandBody::Note { bytes } => log::command::Act::Note(bytes.into()),
        CommandBody::Manifest { note, files } => log::command::Act::Manifest(log::ManifestAct {
            note: note.into(),
            files: files.into_iter().map(Bytes::from).collect(),
        }),
    };
    let message = log::Command {
        at_unix_ms: command.at.get(),
        act: Some(act),
        work: headquarters,
        rule_level: rule_level.unwrap_or_default().get(),
    };
    let bytes = message.encoded_len();
    if bytes > MAX_COMMAND_BYTES {
        return Err(CodecError::TooLarge { bytes });
    }
    Ok(message.encode_to_vec().into())
}

/// Decodes the ledger's command in a log entry.
pub fn decode(bytes: Bytes) -> Result<Command, CodecError> {
    Ok(decode_entry(bytes)?.command)
}

pub fn decode_entry(bytes: Bytes) -> Result<DecodedEntry, CodecError> {
    if bytes.len() > MAX_COMMAND_BYTES {
        return Err(CodecError::TooLarge { bytes: bytes.len() });
    }
    let message = log::Command::decode(bytes)?;
    let act = match message.act.ok_or(CodecError::NoAct)? {
        log::command::Act::Note(bytes) => CommandBody::Note {
            bytes: bytes.into(),
        },
        log::command::Act::Manifest(manifest) => CommandBody::Manifest {
            note: manifest.note.into(),
            files: manifest.files.into_iter().map(Vec::from).collect(),
        },
    };
    Ok(DecodedEntry {
        command: Command {
            at: UnixMillis::new(message.at_unix_ms),
            body: act,
        },
        headquarters: Some(message.work).filter(|json| !json.is_empty()),
        rule_level: Some(RuleLevel::new(message.rule_level))
            .filter(|level| *level > RuleLevel::FIRST),
    })
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use proptest::prelude::*;

    use ledger::{Command, CommandBody, RuleLevel, UnixMillis};

    use super::{CodecError, decode, decode_entry, encode, encode_headquarters, encode_with_level};

    fn commands() -> impl Strategy<Value = Command> {
        let bytes = || proptest::collection::vec(any::<u8>(), 0..300);
        let act = prop_oneof![
            bytes().prop_map(|bytes| CommandBody::Note { bytes }),
            (bytes(), proptest::collection::vec(bytes(), 0..6))
                .prop_map(|(note, files)| CommandBody::Manifest { note, files }),
        ];
        (any::<u64>(), act).prop_map(|(at, act)| Command {
            at: UnixMillis::new(at),
            body: act,
        })
    }

    proptest! {
        #[test]
        fn a_command_comes_back_from_its_bytes(command in commands()) {
            let bytes = encode(command.clone()).unwrap();
            prop_assert_eq!(decode(bytes).unwrap(), command);
        }

        #[test]
        fn no_bytes_make_the_decoder_panic(bytes in proptest::collection::vec(any::<u8>(), 0..400)) {
            let _ = decode(Bytes::from(bytes));
        }

        #[test]
        fn a_cut_command_never_passes_for_the_whole(command in commands(), keep in 0.0..1.0_f64) {
            let bytes = encode(command.clone()).unwrap();
            #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, clippy::cast_precision_loss, clippy::as_conversions, reason = "a fraction of a length below 2000")]
            let kept = (bytes.len() as f64 * keep) as usize;
            prop_assume!(kept < bytes.len());
            prop_assert_ne!(decode(bytes.slice(..kept)).ok(), Some(command));
        }
    }

    /// These bytes are in existing logs. The test may gain lines, but a line may never change.
    #[test]
    fn the_log_format_is_what_it_was() {
        let note = Command::note(UnixMillis::new(1_580_774_400_000), *b"note");
        assert_eq!(
            encode(note).unwrap(),
            Bytes::from_static(b"\x08\x80\xc0\xfc\xeb\x80\x2e\x12\x04note")
        );
        let manifest = Command::manifest(
            UnixMillis::new(1),
            *b"m",
            vec![b"roster".to_vec(), Vec::new()],
        );
        let golden = Bytes::from_static(b"\x08\x01\x1a\x0d\x0a\x01m\x12\x06roster\x12\x00");
        assert_eq!(encode(manifest.clone()).unwrap(), golden);
        assert_eq!(decode(golden).unwrap(), manifest);
    }

    /// A release without headquarters sees an empty note and continues.
    #[test]
    fn work_stands_beside_an_empty_note() {
        let bytes = encode_headquarters(UnixMillis::new(1), Bytes::from_static(b"{}")).unwrap();
        assert_eq!(bytes, Bytes::from_static(b"\x08\x01\x12\x00\x22\x02{}"));
        let logged = decode_entry(bytes).unwrap();
        assert_eq!(logged.command, Command::note(UnixMillis::new(1), *b""));
        assert_eq!(logged.headquarters.as_deref(), Some(&b"{}"[..]));
    }

    /// A release without rule levels also sees an empty note here.
    #[test]
    fn a_rule_level_is_raised_beside_any_command() {
        let empty = Command::note(UnixMillis::new(1), *b"");
        let bytes = encode_with_level(empty.clone(), RuleLevel::new(1)).unwrap();
        assert_eq!(bytes, Bytes::from_static(b"\x08\x01\x12\x00\x28\x01"));
        let logged = decode_entry(bytes).unwrap();
        assert_eq!((logged.command, logged.headquarters), (empty.clone(), None));
        assert_eq!(logged.rule_level, Some(RuleLevel::new(1)));
        assert_eq!(
            decode_entry(encode(empty).unwrap()).unwrap().rule_level,
            None
        );
    }

    /// Field 9 represents a field of a later version: it is skipped, the act is kept.
    #[test]
    fn an_unknown_field_is_skipped_and_an_unknown_act_refused() {
        let known = decode(Bytes::from_static(b"\x12\x01x\x48\x07")).unwrap();
        assert_eq!(known, Command::note(UnixMillis::new(0), *b"x"));
        assert_eq!(
            decode(Bytes::from_static(b"\x08\x01\x4a\x00")),
            Err(CodecError::NoAct)
        );
    }
}
