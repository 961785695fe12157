//! A witness's memory: a folder with its key and the largest tree that the key cosigned.
//!
//! ```text
//! key          the secret key, readable by its owner alone
//! checkpoint   the newest checkpoint cosigned, with this witness's own line
//! identity     the key's public half, the log, and the size and root of that checkpoint
//! contradiction-<size>-<root>.txt   two tree heads that one log signed for one size
//! lock         held while a witness runs
//! ```
//!
//! The checkpoint is written before the identity, and both before the signature leaves the process. So if
//! the identity is ahead of the checkpoint, the checkpoint was lost or restored from a copy. With such a
//! memory, the key could sign two histories.

use std::fs::File;
use std::io;
use std::path::Path;

use cluster_client::disk::{Directory, Disk as _, read_if_any, write_durably};
use cluster_client::random::{Random as _, SystemRandom};
use files::whole::{self, Access};
use tlog::witness::LastSeen;
use tlog::{
    CosignerKey, EMPTY_ROOT, Hash, KeyName, Origin, SignedCheckpoint, TreeSize, UnixSeconds, b64,
    parse_decimal,
};

const KEY: &str = "key";
const CHECKPOINT: &str = "checkpoint";
const IDENTITY: &str = "identity";
const LOCK: &str = "lock";
/// How many contradictions are kept. One is enough as proof, and the log's keys must not be able to fill
/// the disk.
const MAX_CONTRADICTIONS: usize = 64;
const CONTRADICTION: &str = "contradiction-";

#[derive(Debug, thiserror::Error)]
pub(crate) enum MemoryError {
    #[error("use the witness's folder")]
    Io(#[from] io::Error),
    #[error("another witness runs with this folder: stop it first")]
    InUse,
    /// The key or the identity is missing, but other files are not.
    #[error("`{missing}` is missing from the folder: start with a new folder and a new key")]
    Lost { missing: &'static str },
    #[error("`{file}` cannot be read: start with a new folder and a new key")]
    Damaged { file: &'static str },
    #[error("this folder follows the log `{0}`: give each log its own folder")]
    OtherLog(String),
    /// The checkpoint is older than what the key signed.
    #[error(
        "the key cosigned size {signed}, but the memory has {remembered}: it was restored from a \
         copy; start with a new folder and a new key"
    )]
    Older {
        /// The size in the identity.
        signed: TreeSize,
        /// The size of the checkpoint.
        remembered: TreeSize,
    },
}

/// The key and the newest checkpoint that it signed.
#[derive(Debug)]
pub(crate) struct Memory {
    disk: Directory,
    key: CosignerKey,
    origin: Origin,
    newest: Option<SignedCheckpoint>,
    // Held until the memory is dropped.
    _lock: File,
}

impl Memory {
    /// Opens the folder of a witness. The first start makes its key, with this name.
    pub(crate) fn open(
        folder: &Path,
        origin: &Origin,
        name: &KeyName,
    ) -> Result<Self, MemoryError> {
        let disk = Directory::open(folder)?;
        let lock = File::create(folder.join(LOCK))?;
        lock.try_lock().map_err(|error| match error {
            std::fs::TryLockError::WouldBlock => MemoryError::InUse,
            std::fs::TryLockError::Error(error) => MemoryError::Io(error),
        })?;
        if read_if_any(&disk, KEY)?.is_none() {
            for name in [IDENTITY, CHECKPOINT] {
                if read_if_any(&disk, name)?.is_some() {
                    return Err(MemoryError::Lost { missing: KEY });
                }
            }
            let key = CosignerKey::from_seed(name.clone(), SystemRandom.seed());
            // The identity comes last: a key that was never announced has signed nothing.
            let secret = key.to_secret_text();
            whole::write_new(&folder.join(KEY), secret.as_bytes(), Access::Owner)?;
            let identity = identity_text(&key, origin, None);
            write_durably(&disk, IDENTITY, identity.as_bytes())?;
        }
        Self::load(disk, origin, lock)
    }

    /// Reads an existing memory, and refuses one that is incomplete.
    fn load(disk: Directory, origin: &Origin, lock: File) -> Result<Self, MemoryError> {
        let key = read_text(&disk, KEY)?.ok_or(MemoryError::Lost { missing: KEY })?;
        let key =
            CosignerKey::from_secret_text(&key).map_err(|_| MemoryError::Damaged { file: KEY })?;
        let text = read_text(&disk, IDENTITY)?.ok_or(MemoryError::Lost { missing: IDENTITY })?;
        let (stored_origin, signed) =
            read_identity(&text, &key).ok_or(MemoryError::Damaged { file: IDENTITY })?;
        if stored_origin != *origin {
            return Err(MemoryError::OtherLog(stored_origin.to_string()));
        }
        let parse = |bytes: Vec<u8>| {
            SignedCheckpoint::parse(&bytes)
                .ok()
                .filter(|newest| newest.checkpoint().origin == *origin)
                .filter(|newest| own_cosignature_time(&key, newest).is_some())
                .ok_or(MemoryError::Damaged { file: CHECKPOINT })
        };
        let newest = read_if_any(&disk, CHECKPOINT)?.map(parse).transpose()?;
        let remembered_head = size_and_root(newest.as_ref());
        if remembered_head.size < signed.size
            || (remembered_head.size == signed.size && remembered_head.root != signed.root)
        {
            return Err(MemoryError::Older {
                signed: signed.size,
                remembered: remembered_head.size,
            });
        }
        Ok(Self {
            disk,
            key,
            origin: stored_origin,
            newest,
            _lock: lock,
        })
    }

    pub(crate) const fn key(&self) -> &CosignerKey {
        &self.key
    }

    pub(crate) const fn newest_checkpoint(&self) -> Option<&SignedCheckpoint> {
        self.newest.as_ref()
    }

    pub(crate) fn last_seen(&self) -> Option<LastSeen> {
        self.newest_checkpoint()
            .map(|newest| size_and_root(Some(newest)))
    }

    /// The time of its cosignature. Later cosignatures never state an earlier time.
    pub(crate) fn last_cosigned_at(&self) -> UnixSeconds {
        self.newest_checkpoint()
            .and_then(|newest| own_cosignature_time(&self.key, newest))
            .unwrap_or_default()
    }

    /// Stores a checkpoint that already has this witness's line. The line may leave the process after
    /// this has returned. After an error, nothing more may be signed, because it is unknown what is on
    /// the disk.
    pub(crate) fn remember(&mut self, signed: SignedCheckpoint) -> io::Result<()> {
        write_durably(&self.disk, CHECKPOINT, &signed.to_bytes())?;
        let text = identity_text(&self.key, &self.origin, Some(&signed));
        write_durably(&self.disk, IDENTITY, text.as_bytes())?;
        self.newest = Some(signed);
        Ok(())
    }

    /// Stores a tree head that contradicts the newest one, together with the newest one.
    pub(crate) fn keep_contradiction(&self, other: &SignedCheckpoint) -> io::Result<()> {
        let Some(newest) = &self.newest else {
            return Ok(());
        };
        let head = other.checkpoint();
        let name = format!("{CONTRADICTION}{}-{}.txt", head.size, head.root.to_hex());
        let names = self.contradictions()?;
        if names.len() >= MAX_CONTRADICTIONS || names.contains(&name) {
            return Ok(());
        }
        let bytes = [newest.to_bytes(), other.to_bytes()].join(&b'\n');
        write_durably(&self.disk, &name, &bytes)
    }

    pub(crate) fn contradictions(&self) -> io::Result<Vec<String>> {
        let is_complete =
            |name: &String| name.starts_with(CONTRADICTION) && !name.ends_with(whole::UNFINISHED);
        Ok(self.disk.list()?.into_iter().filter(is_complete).collect())
    }
}

fn size_and_root(newest: Option<&SignedCheckpoint>) -> LastSeen {
    let head = newest.map(SignedCheckpoint::checkpoint);
    LastSeen {
        size: head.map_or(TreeSize::ZERO, |head| head.size),
        root: head.map_or(EMPTY_ROOT, |head| head.root),
    }
}

/// The time of this key's own line, if it has one that verifies.
fn own_cosignature_time(key: &CosignerKey, signed: &SignedCheckpoint) -> Option<UnixSeconds> {
    let line = signed.line_of(key.verifier())?;
    key.verifier().verify_cosignature(signed.checkpoint(), line)
}

fn identity_text(key: &CosignerKey, origin: &Origin, newest: Option<&SignedCheckpoint>) -> String {
    let LastSeen { size, root } = size_and_root(newest);
    let root = b64::encode_hash(&root);
    format!("{}\n{origin}\n{size}\n{root}\n", key.verifier())
}

fn read_identity(text: &str, key: &CosignerKey) -> Option<(Origin, LastSeen)> {
    let lines: Vec<&str> = text.strip_suffix('\n')?.split('\n').collect();
    let [vkey, origin, size, root] = lines.try_into().ok()?;
    if vkey != key.verifier().to_string() {
        return None;
    }
    let size = TreeSize::new(parse_decimal(size)?);
    let root: Hash = b64::decode_hash(root)?;
    Some((Origin::parse(origin).ok()?, LastSeen { size, root }))
}

fn read_text(disk: &Directory, file: &'static str) -> Result<Option<String>, MemoryError> {
    let utf8 = |bytes| String::from_utf8(bytes).map_err(|_| MemoryError::Damaged { file });
    read_if_any(disk, file)?.map(utf8).transpose()
}
