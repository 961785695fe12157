//! The pictures of items: their display settings, and the sheets in one picture.

use ledger::{Fault, Tables};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::people::staff::Actor;
use crate::queue::ItemId;
use crate::state::item::{DisplaySettings, Image, Item, ItemContent};
use crate::state::rows::{ENDED_ITEMS, IMAGES, Rows, item_key};

/// Most sheets in one picture. More would be illegible.
const MAX_SHEETS: usize = 12;

impl<T: Tables> Actor<'_, '_, T> {
    /// Saves the display settings of an image, for this item and for later items with the same image.
    pub(crate) fn adjust_image(
        &mut self,
        id: ItemId,
        image: usize,
        settings: DisplaySettings,
    ) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        if let Some(image) = item.content.images_mut().get_mut(image) {
            image.shown = settings;
            if let Some(mut known_image) = self.rows.get(IMAGES, &image.hash)? {
                known_image.shown = settings;
                self.rows.put_image(&known_image);
            }
            self.rows.put_item(&item);
        }
        Ok(DeskReply::DONE)
    }

    /// Creates an item for another sheet in a photograph. It has its own precinct, readings and outcome.
    pub(crate) fn add_sheet(&mut self, id: ItemId) -> Result<DeskReply, CommandError> {
        let item = self.own_item(id)?;
        if !matches!(item.content, ItemContent::Photo { .. }) {
            return Err(Refusal::malformed("this is not a photograph").into());
        }
        let mut sheet_items = item.sheets;
        if sheet_items.is_empty() {
            sheet_items.push(id);
        }
        if sheet_items.len() >= MAX_SHEETS {
            let what =
                format!("a picture has at most {MAX_SHEETS} sheets; ask for another picture");
            return Err(Refusal::malformed(what).into());
        }
        let new_id = self.rows.new_item(item.content, None)?.id;
        sheet_items.push(new_id);
        for sheet_id in &sheet_items {
            if let Some(mut item) = self.rows.open_or_ended_item(*sheet_id)? {
                item.sheets.clone_from(&sheet_items);
                if item.end.is_some() {
                    self.rows.put_ended_item(&item);
                } else {
                    self.rows.put_item(&item);
                }
            }
        }
        Ok(DeskReply::with_item(new_id))
    }
}

impl<T: Tables> Rows<'_, T> {
    pub(crate) fn open_or_ended_item(&self, id: ItemId) -> Result<Option<Item>, Fault> {
        match self.find_open_item(id)? {
            Some(item) => Ok(Some(item)),
            None => self.get(ENDED_ITEMS, &item_key(id)),
        }
    }

    /// Applies the display settings that people have saved for these images in other items.
    pub(crate) fn apply_saved_display_settings(&self, images: &mut [Image]) -> Result<(), Fault> {
        for image in images {
            let known_image = self.get(IMAGES, &image.hash)?;
            let saved_settings = known_image.map(|known_image| known_image.shown);
            if let Some(settings) =
                saved_settings.filter(|settings| *settings != DisplaySettings::default())
            {
                image.shown = settings;
            }
        }
        Ok(())
    }
}
