//! Checks the export files of a node. Every format is read back and compared, cell by cell, with the results computed
//! from the log.

use anyhow::{Context, ensure};
use caucus::ContestId;
use ledger::{Tables, View};
use proto::v1;
use results::{Day, Download, Format, Issuer, Moment, Publication, PublicationInfo};
use serde_json::Value;

use crate::cluster::Cluster;

/// Fetches a file from the first node. With contests it is that of the first one.
pub async fn fetch(cluster: &Cluster, format: Format) -> anyhow::Result<Vec<u8>> {
    fetch_contest(cluster, format, None).await
}

async fn fetch_contest(
    cluster: &Cluster,
    format: Format,
    contest: Option<ContestId>,
) -> anyhow::Result<Vec<u8>> {
    let request = v1::GetExportRequest {
        format: format.as_str().to_owned(),
        contest: contest.map_or_default(|id| id.to_string()),
        ..v1::GetExportRequest::default()
    };
    let mut files = cluster.connections.ask_any(&request).await?;
    let (head, file) = files.pop().context("the node sent no file")?;
    ensure!(
        tlog::sha256(&file).as_bytes().as_slice() == head.sha256.as_ref(),
        "the file does not match its hash"
    );
    Ok(file)
}

/// Checks all formats of all contests against these tables. Returns the formats that match, or an error that names the
/// first cell that differs.
pub async fn check<T: Tables>(cluster: &Cluster, tables: &T) -> anyhow::Result<Vec<&'static str>> {
    let whole_view = View::new(tables);
    let mut checked = Vec::new();
    let info = publication_info(&fetch(cluster, Format::Json).await?)?;
    for format in Format::ALL {
        let views = if Download::Data(format).has_all_contests() {
            vec![View::new(tables)]
        } else {
            whole_view.contest_views()?
        };
        for view in views {
            let file = fetch_contest(cluster, format, view.contest()).await?;
            let info = match format {
                Format::Json => publication_info(&file)?,
                Format::Nist => PublicationInfo {
                    generated_at: generated_in_nist(&file)?,
                    ..info.clone()
                },
                Format::CsvTidy | Format::CsvWide => info.clone(),
            };
            let publication = Publication::of(&view, info)?;
            let publication = publication.context("the log has no manifest")?;
            results::check_file(format, &publication, &file)?;
        }
        checked.push(format.as_str());
    }
    Ok(checked)
}

/// The file of all contests is made at another moment than that of the first.
fn generated_in_nist(file: &[u8]) -> anyhow::Result<Moment> {
    let json: Value = serde_json::from_slice(file)?;
    let generated = json.get("GeneratedDate").and_then(Value::as_str);
    generated
        .and_then(Moment::parse)
        .context("the file has no `GeneratedDate`")
}

/// The issuer and the time of publication are in no leaf, so they are taken from the JSON file.
fn publication_info(file: &[u8]) -> anyhow::Result<PublicationInfo> {
    let json: Value = serde_json::from_slice(file)?;
    let field = |name: &str| {
        json.get(name)
            .and_then(Value::as_str)
            .with_context(|| format!("the file has no `{name}`"))
    };
    Ok(PublicationInfo {
        issuer: Issuer {
            name: field("issuer")?.to_owned(),
            // No publisher is configured here, so the file has the election's own name and title.
            abbreviation: field("election")?.to_owned(),
            state: field("title")?.to_owned(),
        },
        day: Day::parse(field("day")?).context("a day")?,
        generated_at: Moment::parse(field("generated")?).context("a moment")?,
        build: field("build")?.to_owned(),
    })
}
