//! What the nodes say about one unit, parsed for the commands that act on it.

use caucus::{Standing, Unit, UnitId};
use ledger::Head;
use proto::convert::answer::read_head;
use proto::v1;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;

use crate::answer::NodeFailure;
use crate::connection::{Connections, Error};
use crate::request::{CallResult, Request, Subject, parse_answer};

#[derive(Debug)]
pub struct ParsedTrace {
    /// The unit with the changes of the night; `None` if the node has sent no line of the roster.
    pub unit: Option<Unit>,
    /// `None` if the unit has no current report.
    pub report: Option<ReportState>,
    /// These include the findings whose state this release does not know.
    pub open_findings: Vec<v1::Finding>,
    pub wire: v1::UnitTrace,
}

#[derive(Debug, Clone, Copy)]
pub struct ReportState {
    pub head: Head,
    pub standing: Standing,
    pub is_published: bool,
}

impl Connections {
    /// `None` if the nodes say that the election has no such unit. With `allow_stale` the first answer counts.
    pub async fn unit_trace(
        &self,
        id: &UnitId,
        allow_stale: bool,
    ) -> Result<Option<ParsedTrace>, Error> {
        let request = GetParsedTrace(v1::GetUnitRequest {
            unit: id.to_string(),
            local: allow_stale,
            ..v1::GetUnitRequest::default()
        });
        // One node may have old data, so a majority is asked if it answers, and the newest answer counts.
        let mut answers = Vec::new();
        let nodes = self.addresses().count();
        let answer = self.ask_until_accepted(&request, |trace| {
            answers.push(trace);
            let is_enough = allow_stale || answers.len() > nodes / 2;
            let too_few = || NodeFailure::Unavailable("too few nodes have answered".to_owned());
            is_enough.then_some(()).ok_or_else(too_few)
        });
        match answer.await {
            Err(error) if answers.is_empty() && error.unknown_name().is_none() => Err(error),
            Ok(_) | Err(_) => Ok(answers.into_iter().max_by_key(|trace| {
                let report_index = trace.report.map(|report| report.head.index.get());
                (trace.wire.tree_size, report_index)
            })),
        }
    }
}

struct GetParsedTrace(v1::GetUnitRequest);

impl Request for GetParsedTrace {
    type Answer = ParsedTrace;
    const SUBJECT: Subject = Subject::Figures;

    async fn send(&self, channel: Channel, headers: MetadataMap) -> CallResult<Self::Answer> {
        let response = self.0.send(channel, headers).await?;
        parse_answer(response, |wire| parse_trace(wire, &self.0.unit))
    }
}

fn parse_trace(wire: v1::UnitTrace, id: &str) -> Result<ParsedTrace, &'static str> {
    let unit = Unit::parse_line(&wire.roster_line).ok();
    let unit = unit.filter(|unit| unit.id.as_str() == id);
    if unit.is_none() && !wire.roster_line.is_empty() {
        return Err("line of the roster");
    }
    let parse_report = |head: &v1::Head| -> Result<ReportState, &'static str> {
        let result = wire.result.as_ref().ok_or("figures")?;
        Ok(ReportState {
            head: read_head(head).ok_or("hash of the current report")?,
            standing: Standing::parse(&result.standing).ok_or("state of the precinct")?,
            is_published: result.released,
        })
    };
    let is_open = |finding: &&v1::Finding| !matches!(finding.state.as_str(), "settled" | "noted");
    Ok(ParsedTrace {
        unit,
        report: wire.head.as_ref().map(parse_report).transpose()?,
        open_findings: wire.findings.iter().filter(is_open).cloned().collect(),
        wire,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parse_trace_rejects_an_unknown_standing_and_keeps_an_unknown_finding_open() {
        let finding = |state: &str| v1::Finding {
            state: state.to_owned(),
            ..v1::Finding::default()
        };
        let trace = |standing: &str| v1::UnitTrace {
            head: Some(v1::Head {
                leaf_hash: vec![1; 32].into(),
                ..v1::Head::default()
            }),
            result: Some(v1::UnitResult {
                standing: standing.to_owned(),
                ..v1::UnitResult::default()
            }),
            findings: vec![finding("settled"), finding("later"), finding("noted")],
            ..v1::UnitTrace::default()
        };
        let parsed = parse_trace(trace("held"), "P-1").unwrap();
        assert_eq!(parsed.report.unwrap().standing, Standing::UnderReview);
        assert_eq!(parsed.open_findings, [finding("later")]);
        assert!(parse_trace(trace(""), "P-1").is_err());
    }
}
