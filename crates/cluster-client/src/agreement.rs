//! Asks several nodes the same, because one node's word proves nothing about the others.
//!
//! A machine has several names, so nodes are counted by their ids, against the number of voters that they agree on.
//! The log grows while they answer, so answers differ only if they are for one size of the log.

use std::time::Duration;

use futures::stream::{FuturesUnordered, StreamExt as _};
use proto::v1;
use receipt::Election;
use tokio::time::Instant;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;

use crate::answer::NodeFailure;
use crate::connection::{self, Connections, Error, Failures, NodeAddress, ROUND_PAUSE};
use crate::request::{CallResult, ExportFile, GetStatus, Request, Subject};

/// How often the nodes are asked while their answers are for different sizes of the log.
const MAX_ROUNDS: u32 = 10;

/// Whether most nodes give an answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Agreement {
    Majority {
        agreeing: usize,
        voters: usize,
    },
    /// These two nodes have given different answers for one size of the log, and no answer has a majority.
    NodesDiffer(String, String),
    /// Too few nodes have answered for one size of the log; with the reason.
    TooFewAnswers(String),
}

/// An answer that sound nodes give alike.
pub trait Comparable {
    /// All of it, except what depends on the node or on leaves that change nothing in it.
    type Content: PartialEq;

    fn content(&self) -> Self::Content;
    fn tree_size(&self) -> u64;
}

/// An answer, with what its node says about itself.
#[derive(Debug)]
pub struct IdentifiedAnswer<T> {
    pub answer: T,
    pub node: String,
    /// Releases may word the same figures differently.
    pub version: String,
    /// The ids of the nodes with a vote.
    voters: Vec<String>,
}

/// Asks for the status beside the request, over the same connection.
struct WithIdentity<'r, R>(&'r R);

impl<R: Request> Request for WithIdentity<'_, R> {
    type Answer = IdentifiedAnswer<R::Answer>;
    const SUBJECT: Subject = R::SUBJECT;

    async fn send(&self, channel: Channel, headers: MetadataMap) -> CallResult<Self::Answer> {
        let get_status = GetStatus::default();
        let status = get_status.send(channel.clone(), MetadataMap::new());
        let (answer, status) = futures::join!(self.0.send(channel, headers), status);
        let answer = answer?;
        let status = status?.into_inner();
        let voters = status.members.into_iter().filter(|member| member.voter);
        Ok(answer.map(|answer| IdentifiedAnswer {
            answer,
            node: status.node,
            version: status.version,
            voters: voters.map(|member| member.name).collect(),
        }))
    }
}

/// The answers of different nodes, and the addresses that gave none.
#[derive(Debug)]
pub struct Poll<T> {
    pub answers: Vec<(NodeAddress, IdentifiedAnswer<T>)>,
    pub failures: Failures,
}

impl<T> Poll<T> {
    const EMPTY: Self = Self {
        answers: Vec::new(),
        failures: Vec::new(),
    };

    /// Returns the answer if it is the first of its node.
    fn add(
        &mut self,
        address: NodeAddress,
        answer: Result<IdentifiedAnswer<T>, NodeFailure>,
    ) -> Option<&T> {
        let first_of_node = |new: IdentifiedAnswer<T>| {
            let same_node = self.answers.iter().find(|(_, it)| it.node == new.node);
            same_node.map_or(Ok(new), |(at, _)| Err(NodeFailure::SameNodeAs(at.clone())))
        };
        match answer.and_then(first_of_node) {
            Ok(answer) => {
                let (_, identified) = self.answers.push_mut((address, answer));
                Some(&identified.answer)
            }
            Err(failure) => {
                self.failures.push((address, failure));
                None
            }
        }
    }
}

impl Connections {
    /// How many nodes make a majority. A caller that names fewer addresses than the election has nodes needs most of those.
    pub fn majority_size(&self, election: &Election) -> usize {
        let address_majority = (self.addresses().count() / 2).saturating_add(1);
        address_majority.min(election.latest_version().manifest().receipt_quorum())
    }

    /// Asks every address at once. A node that has several of them is counted once.
    pub async fn ask_each_node<R: Request>(
        &self,
        timeout: Duration,
        request: &R,
    ) -> Poll<R::Answer> {
        let mut poll = Poll::EMPTY;
        for (address, answer) in self.ask_all(timeout, &WithIdentity(request)).await {
            poll.add(address, answer);
        }
        poll
    }

    /// The answer that most of the election's nodes give. If there is none, the newest, with the reason.
    pub async fn ask_majority<R: Request<Answer: Comparable>>(
        &self,
        request: &R,
    ) -> Result<(IdentifiedAnswer<R::Answer>, Agreement), Error> {
        let started = Instant::now();
        let mut rounds = 0_u32;
        loop {
            let (poll, agreement) = self.compare_once(request).await;
            let should_ask_again = if poll.answers.is_empty() {
                self.should_ask_again(&poll.failures, started)
            } else {
                rounds = rounds.saturating_add(1);
                matches!(agreement, Agreement::TooFewAnswers(_))
                    && rounds < MAX_ROUNDS
                    && (poll.has_several_sizes()
                        || poll.failures.iter().any(|(_, it)| it.is_transient()))
            };
            if !should_ask_again {
                return poll.into_answer(agreement);
            }
            tokio::time::sleep(ROUND_PAUSE).await;
        }
    }

    /// Ends as soon as the last answer completes a majority.
    async fn compare_once<R: Request<Answer: Comparable>>(
        &self,
        request: &R,
    ) -> (Poll<R::Answer>, Agreement) {
        let request = WithIdentity(request);
        let mut calls =
            FuturesUnordered::from_iter(self.calls_to_all(self.timeout::<R>(), &request));
        let mut poll = Poll::EMPTY;
        let mut contents = Vec::new();
        while let Some((address, answer)) = calls.next().await {
            contents.extend(poll.add(address, answer).map(Comparable::content));
            if let Some(majority) = poll.majority_of_last(&contents) {
                return (poll, majority);
            }
        }
        let difference = poll.difference(&contents);
        let agreement =
            difference.unwrap_or_else(|| Agreement::TooFewAnswers(poll.why_unchecked()));
        (poll, agreement)
    }
}

/// `contents` has the content of each answer.
impl<T: Comparable> Poll<T> {
    /// One node is no majority, whatever it says about the number of voters.
    fn majority_of_last(&self, contents: &[T::Content]) -> Option<Agreement> {
        let answers = self.answers.iter().map(|(_, answer)| answer).zip(contents);
        let (last, last_content) = answers.clone().next_back()?;
        let agrees = |(it, content): &(&IdentifiedAnswer<T>, &T::Content)| {
            *content == last_content && it.voters == last.voters && it.voters.contains(&it.node)
        };
        let agreeing = answers.filter(agrees).count();
        let voters = last.voters.len();
        (agreeing > 1 && agreeing > voters / 2).then_some(Agreement::Majority { agreeing, voters })
    }

    fn difference(&self, contents: &[T::Content]) -> Option<Agreement> {
        let answers = self.answers.iter().map(|(_, answer)| answer).zip(contents);
        answers.clone().find_map(|(one, content)| {
            let (other, _) = answers.clone().find(|(other, other_content)| {
                other.answer.tree_size() == one.answer.tree_size()
                    && other.version == one.version
                    && *other_content != content
            })?;
            Some(Agreement::NodesDiffer(one.node.clone(), other.node.clone()))
        })
    }

    fn has_several_sizes(&self) -> bool {
        let sizes = self.answers.iter().map(|(_, it)| it.answer.tree_size());
        sizes.clone().min() != sizes.max()
    }

    fn why_unchecked(&self) -> String {
        if self.has_several_sizes() {
            "they answer for different sizes of the log".to_owned()
        } else if self.failures.is_empty() {
            "too few of them with one release were asked".to_owned()
        } else {
            connection::describe_failures(&self.failures)
        }
    }

    fn into_answer(
        mut self,
        agreement: Agreement,
    ) -> Result<(IdentifiedAnswer<T>, Agreement), Error> {
        if !matches!(agreement, Agreement::Majority { .. }) {
            self.answers.sort_by_key(|(_, it)| it.answer.tree_size());
        }
        let (_, answer) = self.answers.pop().ok_or(Error::AllFailed(self.failures))?;
        Ok((answer, agreement))
    }
}

impl Comparable for v1::ResultsSnapshot {
    type Content = Self;

    fn content(&self) -> Self {
        Self {
            tree_size: 0,
            root: Vec::new().into(),
            leader_heard_ms_ago: 0,
            node: String::new(),
            ..self.clone()
        }
    }

    fn tree_size(&self) -> u64 {
        self.tree_size
    }
}

impl Comparable for Vec<ExportFile> {
    type Content = Vec<tlog::Hash>;

    fn content(&self) -> Self::Content {
        let hash = |(_, bytes): &ExportFile| tlog::sha256(&without_times(bytes));
        self.iter().map(hash).collect()
    }

    fn tree_size(&self) -> u64 {
        self.first().map_or(0, |(head, _)| head.tree_size)
    }
}

/// Each node states in a file when it has made it.
fn without_times(file: &[u8]) -> Vec<u8> {
    let is_separator = |byte: &u8| matches!(byte, b'"' | b',' | b'\r' | b'\n');
    let is_time = |field: &[u8]| {
        // Most fields are figures, and parsing each as a time would take seconds.
        if field.get(10) != Some(&b'T') {
            return false;
        }
        let text = field.split(is_separator).next().unwrap_or_default();
        str::from_utf8(text).is_ok_and(|it| it.parse::<jiff::Timestamp>().is_ok())
    };
    let mut kept = Vec::with_capacity(file.len());
    for field in file.split_inclusive(is_separator).filter(|it| !is_time(it)) {
        kept.extend_from_slice(field);
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each answer is a node's id, the size of its log, and who wins by its word.
    fn judge(voters: usize, answers: &[(&str, u64, &str)]) -> Option<Agreement> {
        let mut poll = Poll::EMPTY;
        let mut contents = Vec::new();
        for (port, (node, tree_size, winner)) in answers.iter().enumerate() {
            let outcome = v1::Outcome {
                text: format!("{winner} wins"),
                ..v1::Outcome::default()
            };
            let summary = v1::Summary {
                outcome: Some(outcome),
                ..v1::Summary::default()
            };
            let answer = IdentifiedAnswer {
                answer: v1::ResultsSnapshot {
                    tree_size: *tree_size,
                    node: (*node).to_owned(),
                    summary: Some(summary),
                    ..v1::ResultsSnapshot::default()
                },
                node: (*node).to_owned(),
                version: "2.0.0".to_owned(),
                voters: (1..=voters).map(|it| format!("n{it}")).collect(),
            };
            let address = NodeAddress::parse(&format!("host:{port}")).unwrap();
            contents.extend(poll.add(address, Ok(answer)).map(Comparable::content));
            if let Some(majority) = poll.majority_of_last(&contents) {
                return Some(majority);
            }
        }
        poll.difference(&contents)
    }

    #[test]
    fn majority_counts_voters_by_their_ids() {
        let two_of_three = Some(Agreement::Majority {
            agreeing: 2,
            voters: 3,
        });
        assert_eq!(
            judge(3, &[("n1", 7, "Ana"), ("n2", 8, "Ana")]),
            two_of_three
        );
        assert_eq!(
            judge(3, &[("n1", 7, "Jo"), ("n2", 7, "Ana"), ("n3", 7, "Ana")]),
            two_of_three
        );
        assert_eq!(judge(3, &[("n1", 7, "Ana"), ("n1", 7, "Ana")]), None);
        assert_eq!(judge(3, &[("n1", 7, "Ana"), ("spare", 7, "Ana")]), None);
        assert_eq!(judge(5, &[("n1", 7, "Ana"), ("n2", 7, "Ana")]), None);
        assert_eq!(judge(1, &[("n1", 7, "Ana")]), None);
    }

    #[test]
    fn difference_needs_one_size_of_the_log() {
        let differs = Agreement::NodesDiffer("n1".to_owned(), "n2".to_owned());
        assert_eq!(
            judge(3, &[("n1", 7, "Jo"), ("n2", 7, "Ana")]),
            Some(differs)
        );
        assert_eq!(judge(3, &[("n1", 7, "Jo"), ("n2", 8, "Ana")]), None);
    }

    #[test]
    fn without_times_keeps_all_but_times() {
        let file =
            b"made,2028-02-07T19:00:00Z,12\n\"2028-02-07T19:00:00-06:00\",Washington Township";
        assert_eq!(without_times(file), b"made,12\n\",Washington Township");
    }
}
