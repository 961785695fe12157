//! New items from chairs, by telephone and by mail.

use ledger::{RuleChange, Tables};
use merkle::sha256;
use note::b64;
use receipt::VoucherCode;

use crate::answer::{Answer, Refusal};
use crate::command::{Mail, MailedImage, NewCall};
use crate::items::lifecycle::{LONGEST_TEXT, remark};
use crate::people::staff::{Author, line};
use crate::photos::limits;
use crate::queue::Queue;
use crate::signed::{ChairRequest, Wish};
use crate::state::item::{Caller, DisplaySettings, Ending, Image, Item, ItemContent, Message};
use crate::state::person::Role;
use crate::state::rows::{IMAGES, KnownImage, Rows, SOURCES};
use crate::stop::Stop;

/// The largest accepted image, in bytes. Pages and the mailbox's program shrink larger ones.
const LARGEST_IMAGE: u64 = 12 << 20;

/// Most images of one item.
const MAX_IMAGES: usize = 16;

impl<T: Tables> Author<'_, '_, T> {
    /// Adds a call that came by telephone.
    pub(crate) fn queue_call(&mut self, call: NewCall) -> Result<Answer, Stop> {
        let unit = call.unit.map(|unit| self.rows.known_unit(&unit));
        let mut item = match (unit.transpose()?, &call.voucher) {
            (Some(unit), Some(code)) => {
                let code = VoucherCode::parse(code).map_err(|_| {
                    Refusal::malformed("this is not a code from a sealed card; ask for it again")
                })?;
                if !self.rows.ledger().knows_voucher(&unit, &code)? {
                    return Err(Refusal::malformed("the code belongs to another precinct").into());
                }
                self.rows
                    .put_chair_call(unit.to_string(), call.phone, call.caller)?
            }
            (unit, None | Some(_)) => {
                let content =
                    ItemContent::call(line(call.phone)?, line(call.caller)?, Caller::Other);
                self.rows
                    .new_item(content, unit.map(|unit| unit.to_string()))?
            }
        };
        remark(&mut item, Some(self.person.number), "put in by telephone")?;
        self.rows.put_item(&item);
        Ok(Answer::with(item.id))
    }

    /// Adds a message as an item. If the message is fetched again, it does not become a second item.
    pub(crate) fn mail(&mut self, mail: Mail) -> Result<Answer, Stop> {
        self.require_role(Role::Mailbox)?;
        if let Some(item) = self.rows.get(SOURCES, &mail.hash)? {
            return Ok(Answer::with(item));
        }
        if mail.text.len() > LONGEST_TEXT {
            return Err(Refusal::malformed("the text is too long").into());
        }
        let message = Message {
            sender: line(mail.sender)?,
            subject: line(mail.subject)?,
            text: mail.text,
        };
        // An unknown precinct is only a wrong guess. An unreadable state is an error.
        let guess = mail.unit.map(|unit| self.rows.known_unit(&unit));
        let unit = Stop::separate(guess.transpose())?.unwrap_or_default();
        let unit = unit.map(|unit| unit.to_string());
        let mut item = self.rows.new_photo(Some(message), mail.images, unit)?;
        for text in &mail.remarks {
            remark(&mut item, None, text)?;
        }
        self.rows.put_item(&item);
        self.rows.put(SOURCES, &mail.hash, &item.id);
        Ok(Answer::with(item.id))
    }
}

impl<T: Tables> Rows<'_, T> {
    /// Carries out a chair's request.
    pub(crate) fn take_request(
        &mut self,
        request: ChairRequest,
        note: &str,
    ) -> Result<Answer, Stop> {
        let source = match &request.wish {
            // A phone that was closed in between signs a new request when it sends the same photographs again. They are
            // therefore identified by the unit and their hashes.
            Wish::Photo { images } => {
                let hashes = images.iter().map(|image| image.hash.as_str());
                let parts: Vec<&str> = std::iter::once(request.unit.as_str())
                    .chain(hashes)
                    .collect();
                parts.join("\n")
            }
            Wish::Call { .. } | Wish::NoCall | Wish::Answer { .. } | Wish::Progress { .. } => {
                note.to_owned()
            }
        };
        let source = b64::encode_hash(&sha256(source.as_bytes()));
        if let Some(item) = self.get(SOURCES, &source)? {
            return Ok(Answer::with(item));
        }
        let unit = request.unit;
        let item = match request.wish {
            Wish::Call { phone, caller } => self.put_chair_call(unit, phone, caller)?.id,
            Wish::NoCall => {
                // A call stays open if somebody has already taken down its figures.
                let keeps_readings = self.follows(RuleChange::SeparateEntries)?;
                let open = self.call_of(&unit)?.filter(|item| {
                    item.holder.is_none() && (!keeps_readings || item.readings.is_empty())
                });
                let Some(item) = open else {
                    return Ok(Answer::DONE);
                };
                let id = item.id;
                self.close(item, None, Ending::Settled);
                id
            }
            Wish::Photo { images } => self.new_photo(None, images, Some(unit))?.id,
            Wish::Answer { question } => self.add_question(unit, question)?.id,
            Wish::Progress { practised, read } => {
                return self.record_progress(&unit, practised, read);
            }
        };
        self.put(SOURCES, &source, &item);
        Ok(Answer::with(item))
    }

    /// Creates or updates a chair's call. If she asks again, she keeps her place.
    fn put_chair_call(
        &mut self,
        unit: String,
        phone: String,
        caller: String,
    ) -> Result<Item, Stop> {
        let content = ItemContent::call(line(phone)?, line(caller)?, Caller::Chair);
        match self.call_of(&unit)? {
            Some(mut item) => {
                item.matter = content;
                // She now wants to be called herself, so the call must not end with the last answer.
                item.only_asks = false;
                self.put_item(&item);
                Ok(item)
            }
            None => Ok(self.new_item(content, Some(unit))?),
        }
    }

    fn new_photo(
        &mut self,
        mail: Option<Message>,
        images: Vec<MailedImage>,
        unit: Option<String>,
    ) -> Result<Item, Stop> {
        if images.len() > MAX_IMAGES {
            let what = format!("more than {MAX_IMAGES} images");
            return Err(Refusal::malformed(what).into());
        }
        let from = if self.follows(RuleChange::PhotographLimits)? {
            let from = limits::origin(mail.as_ref(), unit.as_deref());
            self.check_volume(&from, &images)?;
            Some(from)
        } else {
            None
        };
        let mut accepted = Vec::with_capacity(images.len());
        for image in images {
            let is_valid = b64::decode_hash(&image.hash).is_some()
                && image.bytes <= LARGEST_IMAGE
                && image.media_type.len() <= 64;
            if !is_valid {
                return Err(
                    Refusal::malformed("an image has no valid hash or is too large").into(),
                );
            }
            accepted.push(Image {
                stored: self.is_stored(&image.hash)?,
                hash: image.hash,
                media_type: image.media_type,
                bytes: image.bytes,
                shown: DisplaySettings::default(),
            });
        }
        for image in accepted.iter().filter(|image| !image.stored) {
            self.put_image(&KnownImage {
                hash: image.hash.clone(),
                bytes: image.bytes,
                stored: false,
                from: from.clone(),
                shown: DisplaySettings::default(),
            });
        }
        let images = accepted;
        Ok(self.new_item(ItemContent::Photo { mail, images }, unit)?)
    }

    /// Marks an image as stored, in every open photo item that displays it.
    pub(crate) fn mark_stored(&mut self, hash: &str) -> Result<Answer, Stop> {
        let known = self.get(IMAGES, hash)?.ok_or(Refusal::NoItem)?;
        if known.stored {
            return Ok(Answer::DONE);
        }
        self.put_image(&KnownImage {
            stored: true,
            ..known
        });
        for mut item in self.open_in(Queue::Photos)? {
            let ItemContent::Photo { images, .. } = &mut item.matter else {
                continue;
            };
            let mut has_image = false;
            for image in images.iter_mut().filter(|image| image.hash == hash) {
                (image.stored, has_image) = (true, true);
            }
            if has_image {
                self.put_item(&item);
            }
        }
        Ok(Answer::DONE)
    }
}
