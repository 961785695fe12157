//! The changes of the rules that an [`Edit`](crate::Edit) makes. Each returns the text that it has replaced.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::mem::replace;

use super::contests::{ContestHeading, ContestOutline};
use super::{Group, Rules};
use crate::id::{ContestId, GroupId};
use crate::telephone::Telephone;

impl Rules {
    pub(crate) fn replace_title(&mut self, title: &str) -> String {
        let before = replace(&mut self.title, title.into());
        *self = self.clone().with_parts_rebuilt();
        before
    }

    pub(crate) fn replace_telephone(&mut self, telephone: Option<Telephone>) -> Option<String> {
        let before = replace(&mut self.telephone, telephone);
        *self = self.clone().with_parts_rebuilt();
        before.map(|before| before.to_string())
    }

    /// Renames a group, or the contest whose row this is.
    pub(crate) fn rename_group(&mut self, id: &GroupId, name: &str) -> Result<String, String> {
        let unknown = || format!("there is no candidate `{id}`");
        if !self.has_contests() {
            return rename(&mut self.groups, id, name).ok_or_else(unknown);
        }
        let mut outline = self.outline();
        let before = match contest_of(&mut outline, id).ok_or_else(unknown)? {
            (_, groups, Some(group)) => rename(groups, &group, name).ok_or_else(unknown)?,
            (heading, _, None) => replace(&mut heading.name, name.into()),
        };
        *self = self.clone().with_outline(outline);
        Ok(before)
    }

    pub(crate) fn add_group(&mut self, id: &GroupId, name: &str) -> Result<(), String> {
        let mut extended = self.clone();
        let is_new = if self.has_contests() {
            let mut outline = self.outline();
            let Some((_, groups, Some(group))) = contest_of(&mut outline, id) else {
                return Err(format!(
                    "`{id}` does not begin with a contest's id and a dot"
                ));
            };
            let is_new = insert(groups, group, name);
            extended = extended.with_outline(outline);
            is_new
        } else {
            insert(&mut extended.groups, id.clone(), name)
        };
        if !is_new {
            return Err(format!("a candidate has the id `{id}` already"));
        }
        // The parser has the limits on groups and cells.
        *self = Self::parse(&extended.to_string()).map_err(|error| error.what)?;
        Ok(())
    }
}

/// The contest of a report's row with its groups, and the row's group.
fn contest_of<'o>(
    outline: &'o mut ContestOutline,
    row: &GroupId,
) -> Option<(&'o mut ContestHeading, &'o mut Vec<Group>, Option<GroupId>)> {
    let (id, group) = ContestId::split(row)?;
    let mut contests = outline.contests.iter_mut();
    let (heading, groups) = contests.find(|(heading, _)| heading.id == id)?;
    Some((heading, groups, group))
}

fn rename(groups: &mut [Group], id: &GroupId, name: &str) -> Option<String> {
    let group = groups.iter_mut().find(|group| group.id == *id)?;
    Some(replace(&mut group.name, name.into()))
}

/// Returns whether the id is new.
fn insert(groups: &mut Vec<Group>, id: GroupId, name: &str) -> bool {
    let Err(index) = groups.binary_search_by(|group| group.id.cmp(&id)) else {
        return false;
    };
    let name = name.into();
    groups.insert(index, Group { id, name });
    true
}
