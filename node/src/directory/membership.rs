//! Whether this data directory takes part in its cluster.
//!
//! ```abnf
//! admitted    = "admitted to its cluster before the first leaf" LF
//!               "members" SP base64 LF        ; SHA-256 of the members that it starts with
//!               ["agreed" LF]                 ; it agreed to these members, or founded the cluster
//!             / "admitted to its cluster by an order" LF
//!             / "shut out of its cluster" LF reason LF
//! ```
//! A new directory contains no record of earlier votes. If it took part automatically, a node that lost its disk could
//! vote twice in one term. It could also count towards a majority for entries that it no longer has. So a directory
//! must be admitted once, and until then the node rejects calls from other nodes.
//!
//! Admission alone does not make a directory a member of a running cluster, because the member list names the data
//! directories that the cluster started with. To found a cluster, every member must agree. Each agrees to only one set
//! of members in its life, and a node with a log agrees to none. So there can be no second cluster next to the first.
//!
//! A directory that proves to be an old copy has lost records, too. It is shut out permanently and does not start
//! again.

use std::sync::Arc;

use parking_lot::Mutex;
use replica::grpc::CertificateCheck;
use store::DurableFile;
use tlog::{Hash, b64};

use crate::process::blocking;
use crate::process::node_error::NodeError;

/// The text of the file for a directory that was admitted before the cluster started.
const FOUNDER: &str = "admitted to its cluster before the first leaf\n";

const JOINED: &str = "admitted to its cluster by an order\n";

/// The text for a directory that is an old copy. The reason follows.
const EXCLUDED: &str = "shut out of its cluster\n";

/// Whether and how the directory takes part in its cluster.
#[derive(Debug)]
pub(crate) struct DirectoryMembership {
    /// Locked during a change. The thread of consensus reads only `membership`.
    file: Mutex<DurableFile>,
    membership: Mutex<Membership>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Membership {
    NotAdmitted,
    /// Admitted before the cluster started, to start with these members.
    Founder {
        members: Hash,
        agreed: bool,
    },
    Joined,
}

/// Why a directory is not admitted, or does not agree to a set of members.
#[derive(Debug, thiserror::Error)]
pub(crate) enum AdmitError {
    /// The directory has another status than the request needs.
    #[error("{0}")]
    WrongState(&'static str),
    #[error("the admission could not be saved on this node's disk")]
    Disk(#[from] store::Error),
}

impl DirectoryMembership {
    pub(crate) fn open(file: DurableFile) -> Result<Self, NodeError> {
        let text = file.read_checksummed()?;
        if let Some(reason) = text.as_deref().and_then(|text| text.strip_prefix(EXCLUDED)) {
            return Err(exclusion_error(reason.trim()));
        }
        let membership = match &text {
            None => Membership::NotAdmitted,
            Some(text) => Membership::parse(text).ok_or_else(|| NodeError::Identity {
                what: format!(
                    "this version cannot read `{}`: it does not say with which members this \
                     directory began",
                    file.path().display()
                ),
                advice: "run the version that made it, or replace the node with `tally cluster \
                         replace`",
            })?,
        };
        let file = Mutex::new(file);
        let membership = Mutex::new(membership);
        Ok(Self { file, membership })
    }

    /// Shuts the directory out until this process ends.
    pub(crate) fn stop_taking_part(&self) {
        *self.membership.lock() = Membership::NotAdmitted;
    }

    /// Shuts the directory out, now and at every start. This takes effect immediately, even if it cannot be saved to
    /// disk.
    pub(crate) fn exclude(&self, reason: &str) -> NodeError {
        self.stop_taking_part();
        let saved = blocking::in_place(|| {
            let file = self.file.lock();
            // A change that was in progress must not admit it again.
            *self.membership.lock() = Membership::NotAdmitted;
            file.replace_checksummed(&format!("{EXCLUDED}{reason}\n"))
        });
        if let Err(error) = saved {
            tracing::error!(%error, "the directory was shut out, but this could not be saved to disk");
        }
        exclusion_error(reason)
    }

    /// Whether this node accepts calls from other nodes.
    pub(crate) fn is_admitted(&self) -> bool {
        *self.membership.lock() != Membership::NotAdmitted
    }

    /// Admits the directory to a new cluster with these members, given by their hash. The members can be changed until
    /// the directory has agreed to them.
    pub(crate) fn admit(&self, members: Hash) -> Result<(), AdmitError> {
        self.change(|membership| match membership {
            Membership::Founder { members: known, .. } if known == members => Ok(membership),
            Membership::Founder { agreed: true, .. } => Err(AdmitError::WrongState(
                "this node has already agreed to start with other members; to start with these, \
                 empty its data directory",
            )),
            Membership::Joined => Err(AdmitError::WrongState(
                "this node was already admitted to a running cluster",
            )),
            Membership::NotAdmitted | Membership::Founder { .. } => Ok(Membership::Founder {
                members,
                agreed: false,
            }),
        })
    }

    /// Agrees to start with these members, and from now on with no others.
    pub(crate) fn agree_to_members(&self, members: Hash) -> Result<(), AdmitError> {
        self.change(|membership| match membership {
            Membership::Founder { members: known, .. } if known == members => {
                Ok(Membership::Founder {
                    members,
                    agreed: true,
                })
            }
            Membership::Founder { .. } | Membership::Joined | Membership::NotAdmitted => Err(
                AdmitError::WrongState("this node was not admitted to a cluster of these members"),
            ),
        })
    }

    /// Admits a directory that an order has added to a running cluster.
    pub(crate) fn join(&self) -> Result<(), AdmitError> {
        self.change(|membership| match membership {
            Membership::NotAdmitted => Ok(Membership::Joined),
            Membership::Founder { .. } | Membership::Joined => Ok(membership),
        })
    }

    /// Saves the membership that `decide` gives, and only then takes it.
    fn change(
        &self,
        decide: impl FnOnce(Membership) -> Result<Membership, AdmitError>,
    ) -> Result<(), AdmitError> {
        blocking::in_place(|| {
            let file = self.file.lock();
            let old = *self.membership.lock();
            let new = decide(old)?;
            if new != old {
                file.replace_checksummed(&new.text())?;
                *self.membership.lock() = new;
            }
            Ok(())
        })
    }
}

impl Membership {
    fn text(&self) -> String {
        match self {
            Self::NotAdmitted => String::new(),
            Self::Joined => JOINED.to_owned(),
            Self::Founder { members, agreed } => {
                let agreed = if *agreed { "agreed\n" } else { "" };
                format!("{FOUNDER}members {}\n{agreed}", b64::encode_hash(members))
            }
        }
    }

    fn parse(text: &str) -> Option<Self> {
        if text == JOINED {
            return Some(Self::Joined);
        }
        let rest = text.strip_prefix(FOUNDER)?.strip_prefix("members ")?;
        let (members, rest) = rest.split_once('\n')?;
        let members = b64::decode_hash(members)?;
        let agreed = match rest {
            "" => false,
            "agreed\n" => true,
            _ => return None,
        };
        Some(Self::Founder { members, agreed })
    }
}

fn exclusion_error(reason: &str) -> NodeError {
    NodeError::Identity {
        what: format!("this data directory is an old copy: {reason}"),
        advice: "put the newest directory back, or replace the node with `tally cluster replace`",
    }
}

/// Checks calls from peers: first whether this node takes part, then the caller's name.
pub(crate) fn peer_check(
    membership: Arc<DirectoryMembership>,
    check_name: CertificateCheck,
) -> CertificateCheck {
    Arc::new(move |extensions, from| {
        if !membership.is_admitted() {
            return Err(
                "this node's data directory is new and was not admitted to the cluster".to_owned(),
            );
        }
        check_name(extensions, from)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_is_let_in_once_and_shut_out_for_good() {
        let folder = tempfile::tempdir().unwrap();
        let open = || DirectoryMembership::open(DurableFile::new(folder.path().join("admitted")));
        let membership = open().unwrap();
        assert!(!membership.is_admitted());
        membership.join().unwrap();
        assert!(open().unwrap().is_admitted());
        let exclusion_message = membership
            .exclude("it signed 9 leaves and holds 4")
            .to_string();
        assert!(!membership.is_admitted());
        let refused = open().unwrap_err();
        assert_eq!(
            (refused.to_string(), refused.exit_code()),
            (exclusion_message, 78)
        );
    }

    #[test]
    fn a_directory_agrees_to_one_set_of_members_in_its_life() {
        let folder = tempfile::tempdir().unwrap();
        let open =
            || DirectoryMembership::open(DurableFile::new(folder.path().join("admitted"))).unwrap();
        let members = |n| tlog::sha256(&[n]);
        let membership = open();
        membership.agree_to_members(members(1)).unwrap_err();
        membership.admit(members(1)).unwrap();
        open().agree_to_members(members(2)).unwrap_err();
        membership.admit(members(2)).unwrap();
        membership.agree_to_members(members(1)).unwrap_err();
        membership.agree_to_members(members(2)).unwrap();
        let reopened = open();
        reopened.admit(members(2)).unwrap();
        reopened.agree_to_members(members(2)).unwrap();
        reopened.admit(members(1)).unwrap_err();
        reopened.agree_to_members(members(1)).unwrap_err();
    }

    #[test]
    fn one_that_joined_begins_no_cluster() {
        let folder = tempfile::tempdir().unwrap();
        let file = DurableFile::new(folder.path().join("admitted"));
        let membership = DirectoryMembership::open(file.clone()).unwrap();
        membership.join().unwrap();
        for membership in [membership, DirectoryMembership::open(file).unwrap()] {
            membership.admit(tlog::sha256(b"members")).unwrap_err();
            membership
                .agree_to_members(tlog::sha256(b"members"))
                .unwrap_err();
        }
    }

    #[test]
    fn a_file_that_names_no_members_is_refused_with_what_to_do() {
        let folder = tempfile::tempdir().unwrap();
        let file = DurableFile::new(folder.path().join("admitted"));
        file.replace_checksummed(FOUNDER).unwrap();
        let refused = DirectoryMembership::open(file).unwrap_err();
        assert_eq!(refused.exit_code(), 78);
        assert!(
            refused
                .to_string()
                .contains("does not say with which members")
        );
    }
}
