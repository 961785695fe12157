//! The election's time zone. The log does not have it: nodes have it as a setting, and an archive as a file.

use std::path::Path;

use admin::auditor::log::folder::Folder;
use admin::auditor::log::source::WebSource;
use cluster_client::answer::NodeFailure;
use files::dates::zone_name;
use jiff::tz::TimeZone;
use serde::Deserialize;

use super::source;
use crate::cli::shared::zone_flag::parse_zone;
use crate::cli::shared::{CliError, CliResult, Exit, NetworkFlags};

/// The file of an archive with the zone's name. It is not signed.
pub(in crate::cli) const FILE: &str = "time-zone";

/// The zone of the folder or web server `from`, or else of the nodes. `None` if they name no known zone. Fails if they
/// do not answer.
pub(in crate::cli) async fn read(
    from: Option<&str>,
    network: &NetworkFlags,
) -> CliResult<Option<TimeZone>> {
    let answer = match from {
        None => {
            let answer = network.desk_client()?.time_zone().await;
            answer.map_err(|error| error.to_string())
        }
        Some(address) if source::is_web_address(address) => {
            let servers = source::web_servers(&[address.to_owned()], network)?;
            let Some(server) = servers.first() else {
                return Ok(None);
            };
            from_web(server).await.map_err(|error| error.to_string())
        }
        Some(folder) => return Ok(from_folder(Path::new(folder))),
    };
    let name = answer.map_err(|why| {
        CliError::new(Exit::NoAnswer, "cannot read the election's time zone")
            .why(why)
            .advise("run the command again")
    })?;
    Ok(name.and_then(|name| parse_zone(name.trim()).ok()))
}

/// The zone of an archive, or of a folder with a manifest to sign.
pub(in crate::cli) fn from_folder(folder: &Path) -> Option<TimeZone> {
    let name = String::from_utf8(Folder::at(folder).read(FILE).ok()?).ok()?;
    parse_zone(name.trim()).ok()
}

#[derive(Deserialize)]
struct NodeStatus {
    time_zone: Option<String>,
}

/// A web server is an archive or a node.
async fn from_web(web: &WebSource) -> Result<Option<String>, NodeFailure> {
    if let Some(file) = web.get(FILE).await? {
        return Ok(String::from_utf8(file).ok());
    }
    let status = web.get("v1/status").await?;
    let status = status.and_then(|it| serde_json::from_slice::<NodeStatus>(&it).ok());
    Ok(status.and_then(|it| it.time_zone))
}

pub(super) fn write(folder: &Folder, zone: &TimeZone) -> std::io::Result<()> {
    folder.write(FILE, format!("{}\n", zone_name(zone)).as_bytes())
}
