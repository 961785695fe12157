//! Games of chance: what a tie was about, which groups took part, and for which one it was settled.

use alloc::vec::Vec;

use crate::id::GroupId;

/// The most tie lines on one sheet. In 2020 no sheet needed more than three.
pub const MAX_TIES: usize = 16;

crate::words! {
    /// What a game of chance was about.
    pub TieKind {
        /// Who is given one more delegate (R7).
        Award "award",
        /// Who gives one up (R6).
        Reduce "reduce",
        /// Which of the smallest groups must realign (R4).
        Merge "merge",
    }

    /// How a game of chance was played.
    pub Chance {
        Coin "coin",
        /// Straws or lots.
        Straws "straws",
        /// Cards: the highest wins, as in Nevada.
        Cards "cards",
    }
}

/// One prize of a game of chance.
///
/// INVARIANT: at least two groups, ascending, each once, and `settled_for` is one of them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Tie {
    kind: TieKind,
    groups: Vec<GroupId>,
    settled_for: GroupId,
    by: Chance,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum BadTie {
    #[error("a tie is between at least two groups")]
    TooFew,
    #[error("the groups of a tie ascend, each once")]
    NotAscending,
    #[error("a tie is settled for one of its own groups")]
    SettledForOutsider,
}

impl Tie {
    /// One prize, settled for one of at least two groups that ascend.
    pub fn new(
        kind: TieKind,
        groups: Vec<GroupId>,
        settled_for: GroupId,
        chance: Chance,
    ) -> Result<Self, BadTie> {
        if groups.len() < 2 {
            return Err(BadTie::TooFew);
        }
        if !groups.is_sorted_by(|a, b| a < b) {
            return Err(BadTie::NotAscending);
        }
        if !groups.contains(&settled_for) {
            return Err(BadTie::SettledForOutsider);
        }
        Ok(Self {
            kind,
            groups,
            settled_for,
            by: chance,
        })
    }

    pub const fn kind(&self) -> TieKind {
        self.kind
    }

    /// Who took part, ascending.
    pub fn groups(&self) -> &[GroupId] {
        &self.groups
    }

    /// Who won the delegate (award), lost it (reduce), or must realign (merge).
    pub const fn settled_for(&self) -> &GroupId {
        &self.settled_for
    }

    pub const fn chance(&self) -> Chance {
        self.by
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tie_is_settled_for_one_of_its_own_ascending_groups() {
        let group = |id: &str| GroupId::parse(id).unwrap();
        let tie = |groups: &[&str], winner| {
            let groups = groups.iter().map(|id| group(id)).collect();
            Tie::new(TieKind::Award, groups, group(winner), Chance::Coin).map(|_| ())
        };
        assert_eq!(tie(&["a", "b"], "b"), Ok(()));
        assert_eq!(tie(&["a"], "a"), Err(BadTie::TooFew));
        assert_eq!(tie(&["b", "a"], "a"), Err(BadTie::NotAscending));
        assert_eq!(tie(&["a", "a"], "a"), Err(BadTie::NotAscending));
        assert_eq!(tie(&["a", "b"], "c"), Err(BadTie::SettledForOutsider));
    }
}
