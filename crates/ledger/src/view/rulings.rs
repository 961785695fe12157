//! The party's rulings on ties and open delegates. They write no row, so they are read from the leaves.

use alloc::vec::Vec;

use caucus::{PartyDecisions, Ruling};
use receipt::Leaf;
use receipt::leaf::Scope;
use tlog::LeafIndex;

use super::View;
use crate::rows;
use crate::tables::{Fault, Tables};

impl<T: Tables> View<'_, T> {
    /// The withdrawals and rulings of this view's contest.
    pub fn party_decisions(&self) -> Result<PartyDecisions, Fault> {
        Ok(PartyDecisions {
            withdrawn: self.withdrawn_groups()?,
            rulings: self.rulings()?.into_iter().map(|(_, it)| it).collect(),
        })
    }

    pub fn is_ruling(&self, leaf: LeafIndex) -> Result<bool, Fault> {
        Ok(matches!(
            *rows::parsed_leaf(self.tables, leaf)?,
            Leaf::Ruling(_)
        ))
    }

    /// The rulings of this view's contest with their leaves, the oldest first.
    pub fn rulings(&self) -> Result<Vec<(LeafIndex, Ruling)>, Fault> {
        let mut rulings = Vec::new();
        // A ruling needs a closed night.
        let Some(close) = self.first_close()? else {
            return Ok(rulings);
        };
        for index in rows::trail(self.tables, &Scope::All)? {
            if index > close
                && let Leaf::Ruling(leaf) = &*rows::parsed_leaf(self.tables, index)?
                && leaf.contest == self.contest
            {
                rulings.push((index, leaf.ruling.clone()));
            }
        }
        Ok(rulings)
    }
}
