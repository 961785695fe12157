//! The election's time zone. The log does not have it: nodes have it as a setting, and an archive as a file.

use std::path::Path;

use admin::auditor::log::folder::Folder;
use admin::auditor::log::source::WebSource;
use files::dates::zone_name;
use jiff::tz::{TimeZone, TimeZoneDatabase};
use serde::Deserialize;

use super::source;
use crate::cli::shared::args::NetworkFlags;
use crate::cli::shared::warn;

/// The file of an archive with the zone's name. It is not signed.
pub(in crate::cli) const FILE: &str = "time-zone";

/// A zone of the program's own database, so that times in it are the same on every machine.
pub(in crate::cli) fn parse(name: &str) -> Result<TimeZone, String> {
    let zone = TimeZoneDatabase::bundled().get(name).ok();
    zone.filter(|it| it.iana_name().is_some())
        .ok_or_else(|| "a time zone is named as in America/Chicago".to_owned())
}

/// The zone of the folder or web server `from`, or else of the nodes. `None` if they name no known zone.
pub(in crate::cli) async fn read(from: Option<&str>, network: &NetworkFlags) -> Option<TimeZone> {
    let name = match from {
        None => {
            let answer = network.desk_client().ok()?.time_zone().await;
            let say_why =
                |why: &_| warn(&format!("the election's time zone is not checked: {why}"));
            answer.inspect_err(say_why).ok()??
        }
        Some(address) if source::is_web(address) => {
            let servers = source::web_servers(&[address.to_owned()], network).ok()?;
            from_web(servers.first()?).await?
        }
        Some(folder) => return from_folder(Path::new(folder)),
    };
    parse(name.trim()).ok()
}

/// The zone of an archive, or of a folder with a manifest to sign.
pub(in crate::cli) fn from_folder(folder: &Path) -> Option<TimeZone> {
    let name = String::from_utf8(Folder::at(folder).read(FILE).ok()?).ok()?;
    parse(name.trim()).ok()
}

#[derive(Deserialize)]
struct NodeStatus {
    time_zone: Option<String>,
}

/// A web server is an archive or a node.
async fn from_web(web: &WebSource) -> Option<String> {
    if let Ok(Some(file)) = web.get(FILE).await {
        return String::from_utf8(file).ok();
    }
    let status: NodeStatus = serde_json::from_slice(&web.get("v1/status").await.ok()??).ok()?;
    status.time_zone
}

pub(super) fn write(folder: &Folder, zone: &TimeZone) -> std::io::Result<()> {
    folder.write(FILE, format!("{}\n", zone_name(zone)).as_bytes())
}
