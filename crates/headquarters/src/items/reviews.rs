//! Reviews: the units that are under review or disputed, the photographs of their sheets, and the decisions of two
//! reviewers.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use caucus::{FindingCode, Standing, UnitId};
use ledger::{Fault, OpenUnit, RuleLevel, Tables};
use receipt::Leaf;
use tlog::{LeafIndex, b64};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::items::lifecycle::{MAX_TEXT_BYTES, add_remark};
use crate::people::staff::Actor;
use crate::queries::to_u64;
use crate::queue::{ItemId, Queue};
use crate::state::item::{DisplaySettings, Image, Item, ItemContent, Reading};
use crate::state::rows::{IMAGES, Rows};

impl<T: Tables> Actor<'_, '_, T> {
    /// Leaves a review with its first signature to a second reviewer.
    pub(crate) fn request_countersignature(
        &mut self,
        id: ItemId,
        note: String,
    ) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        let ItemContent::Review {
            note: signed_note, ..
        } = &mut item.content
        else {
            return Err(Refusal::malformed("this is not a review").into());
        };
        if note.len() > MAX_TEXT_BYTES {
            return Err(Refusal::malformed("the note is too long").into());
        }
        *signed_note = Some(note);
        // This counts as a reading by the first signer, who therefore does not get the item again.
        item.readings = vec![Reading {
            by: self.person.number,
            figures: BTreeMap::new(),
            note: None,
            is_completed: false,
        }];
        self.rows.requeue(item)?;
        Ok(DeskReply::DONE)
    }

    /// Rejects another reviewer's decision and puts the item back into the queue. Any reviewer can then decide it,
    /// including these two.
    pub(crate) fn disagree(&mut self, id: ItemId, why: &str) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        let decision = match &mut item.content {
            ItemContent::Review { note, .. } => note.take(),
            ItemContent::Call { .. } | ItemContent::Listen { .. } | ItemContent::Photo { .. } => {
                None
            }
        };
        if decision.is_none() {
            return Err(Refusal::malformed("there is no decision to disagree with").into());
        }
        add_remark(&mut item, Some(self.person.number), why)?;
        item.readings.clear();
        self.rows.requeue(item)?;
        Ok(DeskReply::DONE)
    }
}

impl<T: Tables> Rows<'_, T> {
    /// The largest unit that waits for reviewers and has no item yet. Units that a reviewer has left undecided come last.
    pub(crate) fn next_unit_to_review(&self, items: &[Item]) -> Result<Option<String>, Fault> {
        let units_with_item = units_with_review_item(items);
        let uncounted_units = self.ledger().units_after_certification()?;
        let includes_disputes = self.has_rule_level(RuleLevel::TASKS_FOLLOW_LOG)?;
        let waiting_units = self.ledger().open_units()?.into_iter().filter(|open_unit| {
            let is_disputed = includes_disputes && open_unit.open_dispute_count > 0;
            (open_unit.standing == Standing::UnderReview
                || is_disputed
                || uncounted_units.contains(&open_unit.unit.id))
                && !units_with_item.contains(open_unit.unit.id.as_str())
        });
        let priority = |open_unit: &OpenUnit| {
            let is_undecided = open_unit.review_codes.contains(&FindingCode::HeldByReview);
            // How much a precinct can change the result: its delegates, or the people who may vote there.
            (is_undecided, Reverse(open_unit.unit.delegates_or_voters()))
        };
        let next = waiting_units.min_by_key(priority);
        let mut recount_units = self.units_with_open_recounts()?.into_iter();
        let next = next.map(|open_unit| open_unit.unit.id);
        let next =
            next.or_else(|| recount_units.find(|unit| !units_with_item.contains(unit.as_str())));
        Ok(next.map(|unit| unit.to_string()))
    }

    pub(crate) fn units_with_open_recounts(&self) -> Result<Vec<UnitId>, Fault> {
        if !self.has_rule_level(RuleLevel::RECOUNTS_ARE_TASKS)? {
            return Ok(Vec::new());
        }
        self.ledger().units_with_open_recounts()
    }

    /// How many units wait for reviewers and have no item yet.
    pub(crate) fn unassigned_review_count(&self, items: &[Item]) -> Result<u64, Fault> {
        if !self.has_rule_level(RuleLevel::SETTLED_READINGS)? {
            return Ok(0);
        }
        let ledger = self.ledger();
        let units_with_item = units_with_review_item(items);
        let mut other_units = BTreeSet::from_iter(ledger.units_after_certification()?);
        let mut contested_units = self.units_with_open_recounts()?;
        if self.has_rule_level(RuleLevel::TASKS_FOLLOW_LOG)? {
            contested_units.extend(ledger.disputed_units()?.into_iter().map(|unit| unit.id));
        }
        for unit in contested_units {
            if ledger.standing(&unit)? != Standing::UnderReview {
                other_units.insert(unit);
            }
        }
        other_units.retain(|unit| !units_with_item.contains(unit.as_str()));
        let under_review = ledger.unit_counts()?.held;
        let mut waiting_count = under_review.saturating_add(to_u64(other_units.len()));
        for unit in units_with_item {
            let id = UnitId::parse(unit).ok();
            let standing = id.map_or(Ok(Standing::NotReported), |id| ledger.standing(&id))?;
            waiting_count =
                waiting_count.saturating_sub(u64::from(standing == Standing::UnderReview));
        }
        Ok(waiting_count)
    }

    /// The photographs that a unit's reports and second entries refer to.
    pub(crate) fn evidence_images_of(&self, unit: &UnitId) -> Result<Vec<Image>, Fault> {
        let ledger = self.ledger();
        let Some(unit_view) = ledger.unit(unit)? else {
            return Ok(Vec::new());
        };
        let attests = unit_view.attests.iter().map(|attest| attest.leaf);
        let rivals = unit_view.other_records.iter().map(|rival| rival.leaf.index);
        let current_leaf = unit_view.head_source.iter().map(|it| it.figures_leaf);
        let leaves: BTreeSet<LeafIndex> = attests.chain(rivals).chain(current_leaf).collect();
        let mut images: Vec<Image> = Vec::new();
        for index in leaves {
            let entry = ledger.leaf(index)?.unwrap_or_default();
            let attachments = match Leaf::parse_entry(&entry) {
                Ok((Leaf::Submission(submission), _)) => submission.figures.evidence,
                Ok((Leaf::Attest(attest), _)) => attest.figures.evidence,
                Ok((Leaf::CellCorrection(correction), _)) => correction.figures.evidence,
                Ok(_) | Err(_) => Vec::new(),
            };
            for evidence in attachments {
                let hash = b64::encode_hash(&evidence.hash);
                let is_new = images.iter().all(|image| image.hash != hash);
                if is_new && let Some(known_image) = self.get(IMAGES, &hash)? {
                    images.push(Image {
                        media_type: evidence.media_type.as_str().to_owned(),
                        bytes: evidence.byte_count,
                        stored: known_image.stored,
                        shown: DisplaySettings::default(),
                        hash,
                    });
                }
            }
        }
        Ok(images)
    }
}

fn units_with_review_item(items: &[Item]) -> BTreeSet<&str> {
    let reviews = items.iter().filter(|item| item.queue() == Queue::Review);
    reviews.filter_map(|item| item.unit.as_deref()).collect()
}
