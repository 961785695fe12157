//! The state of an embargo, for operators.

use ledger::{Fault, Tables, View};
use proto::v1::node_status::Embargo;
use receipt::leaf::Role;
use results::Moment;
use tlog::UnixSeconds;

pub(crate) fn status<T: Tables>(
    view: &View<'_, T>,
    now: UnixSeconds,
) -> Result<Option<Embargo>, Fault> {
    if !view.is_embargoed()? {
        return Ok(None);
    }
    let planned_release = view.planned_release_time()?;
    // A day that does not exist counts as past, so that the alert cannot stay silent.
    let release_time = planned_release
        .as_ref()
        .map(|time| Moment::of_local(time).map_or(0, Moment::unix_seconds));
    Ok(Some(Embargo {
        expected: planned_release.map_or_else(String::new, |time| time.to_string()),
        overdue_seconds: release_time
            .map_or(0, |release_time| now.get().saturating_sub(release_time)),
        readers: u64::try_from(view.keys_of_role(Role::Reader)?.len()).unwrap_or(u64::MAX),
    }))
}
