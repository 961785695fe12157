//! Comments on precincts that people at headquarters write for each other. They never become leaves, and they are
//! deleted with all other personal data.

use std::collections::BTreeMap;

use ledger::{Fault, Tables};
use serde::{Deserialize, Serialize};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::people::staff::Actor;
use crate::queries::Headquarters;
use crate::state::person::{PersonNumber, Role};
use crate::state::rows::RowKind;

pub(crate) const COMMENTS: RowKind<Vec<Comment>> = RowKind::new("work/comment/");

/// The longest comment, in bytes: a few sentences.
const MAX_COMMENT_BYTES: usize = 1_000;

/// Most comments on one precinct. A longer conversation belongs elsewhere.
const MAX_COMMENTS: usize = 100;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Comment {
    by: PersonNumber,
    /// In Unix milliseconds.
    at: u64,
    text: String,
}

/// A comment with its author's name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Comment"))]
pub struct CommentView {
    /// The author's name.
    pub by: String,
    /// When, in Unix milliseconds.
    pub at: u64,
    /// The text.
    pub text: String,
}

impl<T: Tables> Actor<'_, '_, T> {
    pub(crate) fn comment(&mut self, unit: &str, text: String) -> Result<DeskReply, CommandError> {
        if self.person.role == Role::Mailbox {
            return Err(Refusal::NotYours.into());
        }
        let unit = self.rows.known_unit(unit)?;
        if text.trim().is_empty() || text.len() > MAX_COMMENT_BYTES {
            let what = format!("a comment has 1 to {MAX_COMMENT_BYTES} bytes");
            return Err(Refusal::malformed(what).into());
        }
        let mut comments = self.rows.get(COMMENTS, unit.as_str())?.unwrap_or_default();
        if comments.len() >= MAX_COMMENTS {
            let what = format!("this precinct has {MAX_COMMENTS} comments already");
            return Err(Refusal::malformed(what).into());
        }
        comments.push(Comment {
            by: self.person.number,
            at: self.rows.now,
            text,
        });
        self.rows.put(COMMENTS, unit.as_str(), &comments);
        Ok(DeskReply::DONE)
    }
}

impl<T: Tables> Headquarters<'_, T> {
    /// The comments on a precinct, the oldest first.
    pub fn comments(&self, unit: &str) -> Result<Vec<CommentView>, Fault> {
        let comments = self.rows.get(COMMENTS, unit)?.unwrap_or_default();
        let views = comments.into_iter().map(|Comment { by, at, text }| {
            let by = self.rows.name_of(Some(by))?.unwrap_or_default();
            Ok(CommentView { by, at, text })
        });
        views.collect()
    }

    pub fn comment_counts(&self) -> Result<BTreeMap<String, usize>, Fault> {
        let entries = self.rows.entries(COMMENTS)?.into_iter();
        Ok(entries.map(|(unit, it)| (unit, it.len())).collect())
    }
}
