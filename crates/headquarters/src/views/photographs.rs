//! Every stored photograph with its precinct, for organisations that must keep them.

use std::collections::BTreeSet;

use ledger::{Fault, Tables};
use serde::{Deserialize, Serialize};

use crate::queries::Headquarters;
use crate::state::item::ItemContent;
use crate::state::person::PersonNumber;
use crate::state::rows::{ENDED_ITEMS, OPEN_ITEMS};

/// A photograph as a record of the election. It has the numbers of cards, and no names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Photograph {
    /// SHA-256 of its bytes, in base64.
    pub hash: String,
    /// Its precinct. None if nobody has placed it.
    pub unit: Option<String>,
    /// When it came into a queue, in Unix milliseconds. None if it only came with a report.
    pub came: Option<u64>,
    /// The people who have read it or ended its item.
    pub readers: BTreeSet<PersonNumber>,
}

impl<T: Tables> Headquarters<'_, T> {
    /// The stored photographs. One that shows the sheets of several precincts is listed for each.
    pub fn photographs(&self) -> Result<Vec<Photograph>, Fault> {
        let stored_images = self.images()?.into_iter().filter(|image| image.stored);
        let stored_images: Vec<_> = stored_images.collect();
        let hashes: BTreeSet<&String> = stored_images.iter().map(|image| &image.hash).collect();
        let mut photographs = Vec::new();
        let ended_items = self.rows.all(ENDED_ITEMS)?;
        for item in ended_items.into_iter().chain(self.rows.all(OPEN_ITEMS)?) {
            let ItemContent::Photo { images, .. } = &item.content else {
                continue;
            };
            let readers = item.readings.iter().map(|reading| reading.by);
            let readers = readers.chain(item.end.as_ref().and_then(|end| end.by));
            let images = images.iter().filter(|image| hashes.contains(&image.hash));
            photographs.extend(images.map(|image| Photograph {
                hash: image.hash.clone(),
                unit: item.unit.clone(),
                came: Some(item.arrived_at),
                readers: readers.clone().collect(),
            }));
        }
        let item_hashes: BTreeSet<String> = photographs.iter().map(|it| it.hash.clone()).collect();
        for image in stored_images
            .iter()
            .filter(|it| !item_hashes.contains(&it.hash))
        {
            let unit = image.from.as_ref().and_then(|it| it.strip_prefix("unit "));
            photographs.push(Photograph {
                hash: image.hash.clone(),
                unit: unit.filter(|it| !it.is_empty()).map(str::to_owned),
                came: None,
                readers: BTreeSet::new(),
            });
        }
        Ok(photographs)
    }
}
