//! Receipts by leaf hash or spoken code, and the current report of a unit.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{Extension, Path, Query, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use caucus::{ContestRules, FindingCode, Slot};
use ledger::{AttestStanding, Fault, Head, LeafRef, Tables, UnitView, View};
use proto::json::ReceiptJson;
use proto::v1::Beside;
use receipt::{ReceiptLevel, ShortCode, UnverifiedReceipt};
use serde::Serialize;
use tlog::{Hash, LeafHash};

use crate::cosigning::checkpoints::CheckpointLevel;
use crate::cosigning::receipts::{self, LeafLocation, ReceiptLookup};
use crate::figures::trace;
use crate::front::access::Access;
use crate::front::path::unit_id;
use crate::front::problem::Problem;
use crate::front::response::{self, ReceiptFormat, Reply};
use crate::{Core, ReadPriority};

const NO_SUCH_LEAF: &str = "this node has no such leaf; if it was sent a moment ago, try again";

/// `GET /v1/receipts/{leaf hash or code}?level=receipt|final`
pub(super) async fn receipt(
    State(core): State<Arc<Core>>,
    Extension(access): Extension<Access>,
    Path(leaf_id): Path<String>,
    Query(query): Query<BTreeMap<String, String>>,
    headers: HeaderMap,
) -> Reply {
    let level = match query.get("level") {
        None => ReceiptLevel::Receipt,
        Some(text) => ReceiptLevel::parse(text)
            .ok_or_else(|| Problem::invalid("a level is `receipt` or `final`"))?,
    };
    let leaf = match LeafId::parse(&leaf_id)? {
        LeafId::Code(code) => find_by_code(&core, code).await?,
        LeafId::Hash(hash) => match receipts::locate(&core, hash).await? {
            LeafLocation::At(index) => LeafRef { index, hash },
            LeafLocation::NotOnThisNode => return Err(Problem::not_found(NO_SUCH_LEAF)),
            LeafLocation::NotInLog => {
                let problem = Problem::not_found("the log has no such leaf");
                return Ok(([(proto::ABSENCE_CONFIRMED_HEADER, "1")], problem).into_response());
            }
        },
    };
    access.check_leaf(&core, leaf.index)?;
    match receipts::find(&core, leaf.index, level).await? {
        ReceiptLookup::Receipt(receipt) => {
            receipt_response(&core, receipt, ReceiptFormat::from_accept(&headers)).await
        }
        ReceiptLookup::Pending => Ok(pending_response(leaf)),
        ReceiptLookup::Unknown => Err(Problem::not_found("this node has no such leaf")),
    }
}

pub(super) async fn receipt_response(
    core: &Arc<Core>,
    receipt: Bytes,
    format: ReceiptFormat,
) -> Reply {
    let mut response = match format {
        ReceiptFormat::File => response::text(receipt),
        ReceiptFormat::Json => {
            let receipt = UnverifiedReceipt::parse(&receipt).map_err(|error| {
                Problem::internal(format!("request the file instead of JSON: {error}"))
            })?;
            let level = level(core, &receipt).await?;
            response::json(&ReceiptJson::new(&receipt, level))
        }
    };
    let vary = HeaderValue::from_static("accept");
    response.headers_mut().insert(header::VARY, vary);
    Ok(response)
}

/// The level of a receipt, by the manifest that is active at the checkpoint's size. Clients need not trust it, because
/// verifying the receipt gives the same result.
async fn level(core: &Arc<Core>, receipt: &UnverifiedReceipt) -> Result<ReceiptLevel, Problem> {
    let signed = receipt.checkpoint();
    let active = core.active_manifest(signed.checkpoint().size).await?;
    if active.is_some_and(|active| active.level_of(signed) == CheckpointLevel::Final) {
        Ok(ReceiptLevel::Final)
    } else {
        Ok(ReceiptLevel::Receipt)
    }
}

/// A leaf without a receipt.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct Pending {
    status: &'static str,
    index: u64,
    leaf_hash: String,
}

/// The response for a leaf that is recorded but not covered by a checkpoint yet. It must never look like a receipt.
pub(super) fn pending_response(leaf: LeafRef) -> Response {
    let pending = Pending {
        status: "recorded-not-receipted",
        index: leaf.index.get(),
        leaf_hash: leaf.hash.to_hex(),
    };
    response::json_with_status(StatusCode::ACCEPTED, &pending)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LeafId {
    Hash(LeafHash),
    Code(ShortCode),
}

impl LeafId {
    fn parse(text: &str) -> Result<Self, Problem> {
        if let Some(hash) = Hash::from_hex(text) {
            return Ok(Self::Hash(LeafHash::from_hash(hash)));
        }
        ShortCode::parse(text).map(Self::Code).map_err(|error| {
            Problem::invalid(format!(
                "name a receipt by a leaf hash of 64 lower-case hex digits or by a spoken \
                 code: {error}"
            ))
        })
    }
}

async fn find_by_code(core: &Arc<Core>, code: ShortCode) -> Result<LeafRef, Problem> {
    let found = core.read_with(ReadPriority::High, move |_, view| {
        view.leaves_by_code(&code)
    });
    match found.await?.as_slice() {
        [leaf] => Ok(*leaf),
        [] => Err(Problem::not_found(NO_SUCH_LEAF)),
        [..] => Err(Problem::new(
            StatusCode::CONFLICT,
            "several leaves have that code; use the leaf hash",
        )),
    }
}

/// The current report of a unit, and the status of its other reports.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Standing"))]
pub(super) struct CurrentReport {
    unit: String,
    #[serde(flatten)]
    head: HeadJson,
    /// `received`, `verified`, or `held` for a unit that is under review.
    #[cfg_attr(test, schemars(extend("enum" = ["received", "verified", "held"])))]
    standing: &'static str,
    /// The leaf whose figures count: the report's own, or one that a review took.
    figures_leaf: u64,
    /// Reports on record that are not the current one.
    #[cfg_attr(test, schemars(skip))]
    beside: Vec<Beside>,
    /// The newest second entry of each card of the unit's secretary.
    secretary_entries: Vec<SecretaryEntry>,
    /// If a secretary's entry differs: the ids of the contests in which second entries differ. Otherwise absent.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    differing_contests: Vec<String>,
    /// True once publishers have certified the election's results; absent before.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    certified: bool,
}

/// A secretary's second entry. Her page learns from it whether she agrees, and gets no figures.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct SecretaryEntry {
    leaf_index: u64,
    /// Whether any of its figures differs from those that count.
    differs: bool,
}

fn secretary_entries(unit_view: &UnitView) -> Vec<SecretaryEntry> {
    let second_entries = unit_view.attests.iter();
    let by_secretary = second_entries.filter(|attest| attest.signer.slot == Some(Slot::S));
    let entries = by_secretary.map(|attest| SecretaryEntry {
        leaf_index: attest.leaf.get(),
        differs: attest.standing == AttestStanding::Differs,
    });
    entries.collect()
}

fn differing_contests<T: Tables>(
    view: &View<'_, T>,
    unit_view: &UnitView,
) -> Result<Vec<String>, Fault> {
    let has_difference = secretary_entries(unit_view).iter().any(|it| it.differs);
    let Some(rules) = view.shared_rules()?.filter(|_| has_difference) else {
        return Ok(Vec::new());
    };
    let mut findings = view.compared_findings(unit_view)?;
    findings.retain(|it| it.finding.code == FindingCode::AttestDiffers);
    let cells = findings.iter().flat_map(|it| &it.differences);
    let cells = cells.map(|it| &it.cell).filter(|it| it.group.is_some());
    let differs = |contest: &&ContestRules| {
        let mut cells = cells.clone();
        cells.any(|it| contest.cell_in_contest(it).is_some())
    };
    let contests = rules.contests_in_order().filter(differs);
    let headings = contests.filter_map(|it| it.contest_heading());
    Ok(headings.map(|it| it.id.to_string()).collect())
}

/// The current report. The next correction takes its `supersedes` and `seq` from it.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Head"))]
pub(super) struct HeadJson {
    index: u64,
    leaf_hash: String,
    seq: u64,
}

impl From<Head> for HeadJson {
    fn from(head: Head) -> Self {
        Self {
            index: head.index.get(),
            leaf_hash: head.hash.to_hex(),
            seq: head.seq,
        }
    }
}

/// `GET /v1/units/{unit}/head`: shows whether the report of a receipt is the current one.
pub(super) async fn current_report(
    State(core): State<Arc<Core>>,
    Path(unit): Path<String>,
) -> Reply {
    let id = unit_id(&unit)?;
    let lookup = core.read_with(ReadPriority::High, move |_, view| {
        let unit_view = view.unit(&id)?;
        let contests = unit_view.as_ref().map(|it| differing_contests(view, it));
        Ok((unit_view, contests.transpose()?, view.has_certification()?))
    });
    let (unit_view, contests, certified) = lookup.await?;
    let current = unit_view.and_then(|unit_view| Some((unit_view.head?, unit_view)));
    let (head, unit_view) =
        current.ok_or_else(|| Problem::not_found(format!("no report counts for `{unit}` here")))?;
    let source = unit_view.head_source.as_ref();
    let report = CurrentReport {
        unit,
        standing: unit_view.standing.as_str(),
        figures_leaf: source.map_or(head.index, |it| it.figures_leaf).get(),
        beside: trace::rivals(&unit_view).collect(),
        secretary_entries: secretary_entries(&unit_view),
        differing_contests: contests.unwrap_or_default(),
        head: head.into(),
        certified,
    };
    Ok(response::json(&report))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leaf_is_asked_for_by_its_hash_or_its_code() {
        let hash = tlog::leaf_hash(b"a report");
        assert_eq!(LeafId::parse(&hash.to_hex()).unwrap(), LeafId::Hash(hash));
        let code = ShortCode::of_leaf(&hash);
        let code_text = code.to_string();
        for text in [
            code_text.clone(),
            code_text.to_lowercase(),
            code_text.replace('-', " "),
            code_text.replace('-', ""),
        ] {
            assert_eq!(LeafId::parse(&text).unwrap(), LeafId::Code(code), "{text}");
        }
    }

    #[test]
    fn a_misread_code_is_a_bad_request_that_says_so() {
        let code = ShortCode::of_leaf(&tlog::leaf_hash(b"a report")).to_string();
        let last = if code.ends_with('0') { "1" } else { "0" };
        let misread = format!("{}{last}", code.get(..code.len() - 1).unwrap());
        let upper = tlog::leaf_hash(b"a report").to_hex().to_uppercase();
        for (text, message) in [
            (misread.as_str(), "misread"),
            (upper.as_str(), "lower-case"),
            ("12", "18 letters"),
            ("", "18 letters"),
        ] {
            let problem = LeafId::parse(text).unwrap_err();
            assert!(format!("{problem:?}").contains(message), "{problem:?}");
            let answer = problem.into_response();
            assert_eq!(answer.status(), StatusCode::BAD_REQUEST, "{text}");
        }
    }
}
