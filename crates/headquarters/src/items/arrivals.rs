//! New items from chairs, by telephone and by mail.

use ledger::{RuleLevel, Tables};
use receipt::VoucherCode;
use tlog::{b64, sha256};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::command::{ImageInfo, Mail, NewCall};
use crate::items::lifecycle::{MAX_TEXT_BYTES, add_remark};
use crate::people::staff::{Actor, check_short_text};
use crate::photos::limits;
use crate::signed_requests::{ChairRequest, ChairRequestKind};
use crate::state::item::{Caller, DisplaySettings, Ending, Image, Item, ItemContent, Message};
use crate::state::person::Role;
use crate::state::rows::{IMAGES, ITEM_BY_REQUEST_HASH, KnownImage, Rows};

/// The largest accepted image, in bytes. Pages and the mailbox's program shrink larger ones.
const MAX_IMAGE_BYTES: u64 = 12 << 20;

const MAX_IMAGES: usize = 16;

impl<T: Tables> Actor<'_, '_, T> {
    pub(crate) fn queue_call(&mut self, call: NewCall) -> Result<DeskReply, CommandError> {
        let unit = call.unit.map(|unit| self.rows.known_unit(&unit));
        let mut item = match (unit.transpose()?, &call.voucher) {
            (Some(unit), Some(code)) => {
                let code = VoucherCode::parse(code).map_err(|_| {
                    Refusal::malformed("this is not a code from a sealed card; ask for it again")
                })?;
                if self.rows.ledger().voucher(&unit, &code)?.is_none() {
                    return Err(Refusal::malformed("the code belongs to another precinct").into());
                }
                self.rows
                    .put_chair_call(unit.to_string(), call.phone, call.caller)?
            }
            (unit, None | Some(_)) => {
                let phone = check_short_text(call.phone)?;
                let caller = check_short_text(call.caller)?;
                let content = ItemContent::call(phone, caller, Caller::Other);
                let unit = unit.map(|unit| unit.to_string());
                self.rows.new_item(content, unit)?
            }
        };
        add_remark(&mut item, Some(self.person.number), "put in by telephone")?;
        self.rows.put_item(&item);
        Ok(DeskReply::with_item(item.id))
    }

    /// Adds a message as an item. If the message is fetched again, it does not become a second item.
    pub(crate) fn add_mail(&mut self, mail: Mail) -> Result<DeskReply, CommandError> {
        self.require_role(Role::Mailbox)?;
        if let Some(item) = self.rows.get(ITEM_BY_REQUEST_HASH, &mail.hash)? {
            return Ok(DeskReply::with_item(item));
        }
        if mail.text.len() > MAX_TEXT_BYTES {
            return Err(Refusal::malformed("the text is too long").into());
        }
        let message = Message {
            sender: check_short_text(mail.sender)?,
            subject: check_short_text(mail.subject)?,
            text: mail.text,
        };
        // An unknown precinct is only a wrong guess. An unreadable state is an error.
        let unit_guess = mail.unit.map(|unit| self.rows.known_unit(&unit));
        let unit = CommandError::split_refusal(unit_guess.transpose())?.unwrap_or_default();
        let unit = unit.map(|unit| unit.to_string());
        let mut item = self.rows.new_photo_item(Some(message), mail.images, unit)?;
        for text in &mail.remarks {
            add_remark(&mut item, None, text)?;
        }
        self.rows.put_item(&item);
        self.rows.put(ITEM_BY_REQUEST_HASH, &mail.hash, &item.id);
        Ok(DeskReply::with_item(item.id))
    }
}

impl<T: Tables> Rows<'_, T> {
    pub(crate) fn handle_request(
        &mut self,
        request: ChairRequest,
        note: &str,
    ) -> Result<DeskReply, CommandError> {
        let identity = match &request.wish {
            // A phone that was closed in between signs a new request when it sends the same photographs again. They are
            // therefore identified by the unit and their hashes.
            ChairRequestKind::Photo { images } => {
                let hashes = images.iter().map(|image| image.hash.as_str());
                let parts = std::iter::once(request.unit.as_str()).chain(hashes);
                parts.collect::<Vec<_>>().join("\n")
            }
            ChairRequestKind::Call { .. }
            | ChairRequestKind::NoCall
            | ChairRequestKind::Question { .. }
            | ChairRequestKind::Progress { .. } => note.to_owned(),
        };
        let request_hash = b64::encode_hash(&sha256(identity.as_bytes()));
        if let Some(item) = self.get(ITEM_BY_REQUEST_HASH, &request_hash)? {
            return Ok(DeskReply::with_item(item));
        }
        let unit = request.unit;
        let item = match request.wish {
            ChairRequestKind::Call { phone, caller } => {
                self.put_chair_call(unit, phone, caller)?.id
            }
            ChairRequestKind::NoCall => {
                // A call stays open if somebody has already taken down its figures.
                let keeps_readings = self.has_rule_level(RuleLevel::SEPARATE_ENTRIES)?;
                let idle_call = self.open_call_of(&unit)?.filter(|item| {
                    item.holder.is_none() && (!keeps_readings || item.readings.is_empty())
                });
                let Some(mut item) = idle_call else {
                    return Ok(DeskReply::DONE);
                };
                let id = item.id;
                if !item.chair_questions.is_empty()
                    && self.has_rule_level(RuleLevel::QUESTIONS_STAY)?
                {
                    item.content = ItemContent::call(String::new(), String::new(), Caller::Chair);
                    self.put_item(&item);
                } else {
                    self.mark_ended(item, None, Ending::Settled);
                }
                id
            }
            ChairRequestKind::Photo { images } => self.new_photo_item(None, images, Some(unit))?.id,
            ChairRequestKind::Question { question } => self.add_question(unit, question)?.id,
            ChairRequestKind::Progress { practised, read } => {
                return self.record_progress(&unit, practised, read);
            }
        };
        self.put(ITEM_BY_REQUEST_HASH, &request_hash, &item);
        Ok(DeskReply::with_item(item))
    }

    /// Creates or updates a chair's call. If she asks again, she keeps her place.
    fn put_chair_call(
        &mut self,
        unit: String,
        phone: String,
        caller: String,
    ) -> Result<Item, CommandError> {
        let phone = check_short_text(phone)?;
        let content = ItemContent::call(phone, check_short_text(caller)?, Caller::Chair);
        let Some(mut item) = self.open_call_of(&unit)? else {
            return Ok(self.new_item(content, Some(unit))?);
        };
        item.content = content;
        // She now wants to be called herself, so the call must not end with the last answer.
        item.is_only_questions = false;
        self.put_item(&item);
        Ok(item)
    }

    fn new_photo_item(
        &mut self,
        mail: Option<Message>,
        images: Vec<ImageInfo>,
        unit: Option<String>,
    ) -> Result<Item, CommandError> {
        if images.len() > MAX_IMAGES {
            let what = format!("more than {MAX_IMAGES} images");
            return Err(Refusal::malformed(what).into());
        }
        let quota_owner = if self.has_rule_level(RuleLevel::PHOTOGRAPH_LIMITS)? {
            let owner = limits::quota_owner(mail.as_ref(), unit.as_deref());
            self.check_quotas(&owner, &images)?;
            Some(owner)
        } else {
            None
        };
        let mut new_images = Vec::with_capacity(images.len());
        for image in images {
            let is_valid = b64::decode_hash(&image.hash).is_some()
                && image.bytes <= MAX_IMAGE_BYTES
                && image.media_type.len() <= 64;
            if !is_valid {
                let what = "an image has no valid hash or is too large";
                return Err(Refusal::malformed(what).into());
            }
            new_images.push(Image {
                stored: self.is_image_stored(&image.hash)?,
                hash: image.hash,
                media_type: image.media_type,
                bytes: image.bytes,
                shown: DisplaySettings::default(),
            });
        }
        for image in new_images.iter().filter(|image| !image.stored) {
            self.put_image(&KnownImage {
                hash: image.hash.clone(),
                bytes: image.bytes,
                stored: false,
                from: quota_owner.clone(),
                shown: DisplaySettings::default(),
            });
        }
        let images = new_images;
        Ok(self.new_item(ItemContent::Photo { mail, images }, unit)?)
    }

    /// Marks an image as stored, in every open photo item that displays it.
    pub(crate) fn mark_image_stored(&mut self, hash: &str) -> Result<DeskReply, CommandError> {
        let mut known_image = self.get(IMAGES, hash)?.ok_or(Refusal::NoItem)?;
        if known_image.stored {
            return Ok(DeskReply::DONE);
        }
        known_image.stored = true;
        self.put_image(&known_image);
        for mut item in self.open_items_mentioning(hash)? {
            let ItemContent::Photo { images, .. } = &mut item.content else {
                continue;
            };
            let mut has_image = false;
            for image in images.iter_mut().filter(|image| image.hash == hash) {
                image.stored = true;
                has_image = true;
            }
            if has_image {
                self.put_item(&item);
            }
        }
        Ok(DeskReply::DONE)
    }
}
