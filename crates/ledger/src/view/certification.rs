//! The certification of results by two publishers, and whether the results have changed since.
//!
//! A certification is a close whose reason names a totals leaf ([`CertifiedTotals`](receipt::leaf::CertifiedTotals)).
//! It changes the state like every other close, so nodes and auditors of every release treat it in the same way. This
//! module reads which totals it certifies.

use caucus::{Basis, ResultRow, Results, Rules};
use merkle::LeafIndex;
use note::UnixSeconds;
use receipt::Leaf;
use receipt::leaf::{CertifiedTotals, DerivedTotals, Scope};

use super::View;
use crate::close::results_file_of_parts;
use crate::rows;
use crate::tables::{Fault, Tables};

/// A certification of the results by two publishers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Certification {
    /// The leaf that they signed.
    pub by: LeafIndex,
    /// The time of signing, as they state it.
    pub signed: UnixSeconds,
    /// The totals that it names.
    pub totals: LeafIndex,
    /// Whether the results of the state, a district, a county or a pool have changed since these totals.
    pub is_corrected: bool,
}

impl<T: Tables> View<'_, T> {
    /// The latest certification. `None` before two publishers have signed one.
    pub fn certification(&self) -> Result<Option<Certification>, Fault> {
        let Some((certification, totals)) = self.certification_as_signed()? else {
            return Ok(None);
        };
        Ok(Some(Certification {
            is_corrected: !self.are_results(&totals)?,
            ..certification
        }))
    }

    /// Whether two publishers have signed a certification. Unlike [`Self::certification`], this computes no totals.
    pub fn has_certification(&self) -> Result<bool, Fault> {
        Ok(self.closed()?.is_some() && self.certification_as_signed()?.is_some())
    }

    /// The latest certification at the moment of signing, and its totals.
    fn certification_as_signed(&self) -> Result<Option<(Certification, DerivedTotals)>, Fault> {
        for (by, ()) in rows::TRAILS.of(self.tables, &Scope::All)?.into_iter().rev() {
            let leaf = rows::content(self.tables, by)?;
            if let Leaf::Close(close) = &*leaf
                && let Some(named) = close.certified()
                && let Some(totals) = self.totals_named(&named, by)?
            {
                let certification = Certification {
                    by,
                    signed: close.header.time,
                    totals: named.index,
                    is_corrected: false,
                };
                return Ok(Some((certification, totals)));
            }
        }
        Ok(None)
    }

    /// The newest totals in the log. They follow the newest publish, hold or close.
    pub fn newest_totals(&self) -> Result<Option<CertifiedTotals>, Fault> {
        let gates = rows::GATES.all(self.tables)?;
        let mut newest = gates.into_iter().map(|(_, row)| row.by).max();
        for (by, ()) in rows::TRAILS.of(self.tables, &Scope::All)?.into_iter().rev() {
            if matches!(*rows::content(self.tables, by)?, Leaf::Close(_)) {
                newest = newest.max(Some(by));
                break;
            }
        }
        let Some(index) = newest.map(|act| LeafIndex::new(act.get().saturating_add(1))) else {
            return Ok(None);
        };
        let hash = self.leaf(index)?.map(|entry| merkle::leaf_hash(&entry));
        Ok(hash.map(|hash| CertifiedTotals { index, hash }))
    }

    /// Whether the log has these totals, and no result of the state, a district, a county or a pool has changed since.
    pub fn are_current(&self, named: &CertifiedTotals) -> Result<bool, Fault> {
        let end = LeafIndex::new(self.tree_size()?.get());
        let totals = self.totals_named(named, end)?;
        totals.map_or(Ok(false), |totals| self.are_results(&totals))
    }

    /// The totals that a certification names, if the log had them before it.
    fn totals_named(
        &self,
        named: &CertifiedTotals,
        by: LeafIndex,
    ) -> Result<Option<DerivedTotals>, Fault> {
        if named.index >= by || self.leaf_by_hash(&named.hash)? != Some(named.index) {
            return Ok(None);
        }
        let leaf = rows::content(self.tables, named.index)?;
        Ok(if let Leaf::Totals(totals) = &*leaf {
            Some(totals.clone())
        } else {
            None
        })
    }

    fn are_results(&self, totals: &DerivedTotals) -> Result<bool, Fault> {
        let DerivedTotals {
            election,
            genesis,
            of,
            results,
            ..
        } = totals;
        let Some(rules) = rows::rules(self.tables)? else {
            return Ok(false);
        };
        let mut now = self.results_of_parts(&rules, Basis::Reported)?;
        let is_named = |now: &[(&Rules, Results)]| {
            let file = results_file_of_parts(election, genesis, *of, now);
            merkle::sha256(file.as_bytes()) == *results
        };
        if is_named(&now) {
            return Ok(true);
        }
        // The canary's first report adds a county of zeros to the file, and changes no figure.
        let has_figure = |row: &ResultRow| row.numbers.iter().any(|number| *number > 0);
        for (_, now) in &mut now {
            now.counties.retain(|_, rows| rows.iter().any(has_figure));
            now.districts.retain(|_, rows| rows.iter().any(has_figure));
        }
        Ok(is_named(&now))
    }
}
