//! The changes of the rules that an [`Edit`](crate::Edit) makes. Each returns the text that it has replaced.

use alloc::format;
use alloc::string::{String, ToString};
use core::mem::replace;

use super::{Group, Rules};
use crate::id::GroupId;
use crate::telephone::Telephone;

impl Rules {
    pub(crate) fn replace_title(&mut self, title: &str) -> String {
        replace(&mut self.title, title.into())
    }

    pub(crate) fn replace_telephone(&mut self, telephone: Option<Telephone>) -> Option<String> {
        replace(&mut self.telephone, telephone).map(|before| before.to_string())
    }

    pub(crate) fn rename_group(&mut self, id: &GroupId, name: &str) -> Result<String, String> {
        let group = self.groups.iter_mut().find(|group| group.id == *id);
        let group = group.ok_or_else(|| format!("there is no candidate `{id}`"))?;
        Ok(replace(&mut group.name, name.into()))
    }

    pub(crate) fn add_group(&mut self, id: &GroupId, name: &str) -> Result<(), String> {
        let Err(place) = self.groups.binary_search_by(|group| group.id.cmp(id)) else {
            return Err(format!("a candidate has the id `{id}` already"));
        };
        let (id, name) = (id.clone(), name.into());
        let mut wider = self.clone();
        wider.groups.insert(place, Group { id, name });
        // The parser has the limits on groups and cells.
        *self = Self::parse(&wider.to_string()).map_err(|error| error.what)?;
        Ok(())
    }
}
