//! `tally election amend --ruling`: matches the party's decision with one of the questions that the nodes call open.

use std::collections::BTreeMap;

use caucus::{ContestId, ContestRules, ElectionRules, GroupId, Part, PartyQuestion, Ruling};
use files::text;
use proto::v1;
use receipt::Leaf;
use receipt::leaf::PartyRuling;

use super::{AmendElection, find_candidate, find_contest};
use crate::cli::shared::{CliError, CliResult, SigningSession, trust, warn};

struct OpenQuestion<'r> {
    contest: Option<ContestId>,
    rules: &'r ContestRules,
    question: PartyQuestion,
    /// Whether missing or open precincts can change the contest's outcome.
    can_change: bool,
}

pub(super) async fn make_leaf(command: AmendElection, session: &SigningSession) -> CliResult<Leaf> {
    let rules = session.rules();
    let connections =
        session.require_connections("no nodes were given to ask for open ties and delegates")?;
    let request = v1::GetOutlookRequest::default();
    let outlook = trust::ask(connections, "ask what the party must settle", &request).await?;
    let outcomes = outlook.outcomes.iter();
    let questions = outcomes.filter_map(|it| read_questions(rules, it));
    let questions: Vec<OpenQuestion<'_>> = questions.flatten().collect();
    let list = questions.iter();
    let list = list.map(|it| format!("open: {}", it.question.in_words(it.rules)));
    let (open, ruling) = answer(&command, rules, &questions).map_err(|it| it.why_each(list))?;
    if open.can_change {
        warn(
            "missing or open precincts can still change this outcome; if they change the question, the ruling has no effect",
        );
    }
    Ok(Leaf::Ruling(PartyRuling {
        header: session.new_header(),
        contest: open.contest,
        ruling,
        reason: command.why.reason,
    }))
}

/// `None` if the bundle lacks the contest, or a part is of a later release.
fn read_questions<'r>(
    rules: &'r ElectionRules,
    outcome: &v1::Outcome,
) -> Option<Vec<OpenQuestion<'r>>> {
    let contest = ContestId::parse(&outcome.contest);
    let questions = outcome.party_questions.iter().map(|message| {
        let among = message.among.iter().map(|id| GroupId::parse(id).ok());
        Some(OpenQuestion {
            contest,
            rules: rules.rules_of(contest)?,
            question: PartyQuestion {
                part: Part::parse(&message.part)?,
                among: among.collect::<Option<_>>()?,
                count: message.count,
            },
            can_change: outcome.can_change,
        })
    });
    questions.collect()
}

/// The question that the options mean, and its answer.
fn answer<'q, 'r>(
    command: &AmendElection,
    rules: &ElectionRules,
    questions: &'q [OpenQuestion<'r>],
) -> CliResult<(&'q OpenQuestion<'r>, Ruling)> {
    let contest = command.contest.as_deref().map(|it| find_contest(rules, it));
    let contest = contest.transpose()?;
    let mut choices: Vec<&OpenQuestion<'r>> = questions.iter().collect();
    choices.retain(|it| contest.is_none() || it.contest == contest);
    if let Some(words) = command.part.as_deref().map(text::words) {
        let spellings = |part: &Part| [part.name(), part.to_string()].map(|it| text::words(&it));
        choices.retain(|it| spellings(&it.question.part).contains(&words));
    }
    let mut failure = CliError::usage("there is no such tie, and no such open delegate")
        .advise("`tally outlook` shows the outcome; a ruling cannot replace an earlier one");
    let several = |option| {
        CliError::usage("several questions are open").advise(format!("choose one with {option}"))
    };
    for [one, other] in choices.array_windows() {
        if one.contest != other.contest {
            return Err(several("--contest"));
        }
        if one.question.part != other.question.part {
            return Err(several("--part"));
        }
    }
    // One part can have a tie, and lines for several people. The tie is last, and is tried first.
    for open in choices.into_iter().rev() {
        let ruling = Ruling {
            part: open.question.part.clone(),
            among: open.question.among.clone(),
            shares: read_shares(&command.ruling, rules, open)?,
        };
        let count = ruling.question().count;
        let why = match ruling.check(open.rules) {
            Ok(()) if count == open.question.count => return Ok((open, ruling)),
            Ok(()) => format!("it gives {count} instead of {}", open.question.count),
            Err(why) => why,
        };
        failure = CliError::usage("this ruling does not settle the question")
            .why(why)
            .advise("give --ruling NAME or --ruling NAME=NUMBER for each candidate who gets any");
    }
    Err(failure)
}

fn read_shares(
    inputs: &[(String, u64)],
    rules: &ElectionRules,
    open: &OpenQuestion<'_>,
) -> CliResult<BTreeMap<GroupId, u64>> {
    let mut shares = BTreeMap::new();
    for (name, count) in inputs {
        let id = find_candidate(rules, open.contest, name)?;
        let id = open.rules.group_in_contest(&id).unwrap_or(id);
        if shares.insert(id, *count).is_some() {
            return Err(CliError::usage(format!("`{name}` is given twice")).advise("give it once"));
        }
    }
    Ok(shares)
}

pub(super) fn parse_share(text: &str) -> Result<(String, u64), &'static str> {
    let (name, count) = text.rsplit_once('=').unwrap_or((text, "1"));
    let count = count.trim().parse::<u64>().ok().filter(|it| *it > 0);
    let count = count.ok_or("give an id or a name, and after `=` a number from 1 on")?;
    Ok((name.trim().to_owned(), count))
}
