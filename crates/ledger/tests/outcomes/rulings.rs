//! The rulings of a random night.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;

use caucus::{ContestRules, GroupId, Part, PartyQuestion, Score};

use super::figures::ContestFigures;
use super::night::RandomNight;

type Question = (Arc<ContestRules>, PartyQuestion);

/// The rule level from which nodes propose a ruling.
pub(super) const FIRST_LEVEL: u32 = 5;

/// What the figures leave to the party in the contests that have a vote, also if it has ruled already.
pub(super) fn questions(night: &RandomNight) -> Vec<Question> {
    let mut questions = Vec::new();
    for figures in ContestFigures::read_all(&night.view()) {
        let ranking = figures.ranking(&[]);
        let mut lines = ranking.lines().iter();
        if lines.any(|it| it.total > Score::zero() && !it.group.is_abstention()) {
            let rules = &figures.contest.contest_rules;
            let own_questions = ranking.party_questions().into_iter();
            questions.extend(own_questions.map(|it| (Arc::clone(rules), it)));
        }
    }
    questions
}

/// The lines of a ruling. It mostly answers a real question, if there is one.
pub(super) fn draw(night: &mut RandomNight) -> Option<String> {
    if night.rule_level < FIRST_LEVEL {
        return None;
    }
    let questions = questions(night);
    let real = night.choose(&questions);
    let real = real.filter(|_| night.random_below(5) > 0);
    let (rules, question) = real.or_else(|| needless_question(night))?;
    let mut receivers = match question.among.len() {
        0 | 1 => candidates(&rules),
        _ => question.among.clone(),
    };
    let mut shares: BTreeMap<GroupId, u64> = BTreeMap::new();
    for _ in 0..question.count {
        let receiver = night.choose(&receivers)?;
        receivers.retain(|it| question.part != Part::Seats || *it != receiver);
        *shares.entry(receiver).or_default() += 1;
    }

    let heading = rules.contest_heading();
    let mut text = heading.map_or_default(|it| format!("contest {}\n", it.id));
    writeln!(text, "part {}", question.part).unwrap();
    for group in &question.among {
        writeln!(text, "among {group}").unwrap();
    }
    for (group, share) in shares {
        writeln!(text, "give {group} {share}").unwrap();
    }
    Some(text)
}

/// A question that is drawn without a look at the figures.
fn needless_question(night: &mut RandomNight) -> Option<Question> {
    let figures = ContestFigures::read_all(&night.view());
    let contests = figures.iter().map(|it| &it.contest.contest_rules);
    let contests: Vec<_> = contests.cloned().collect();
    let rules = night.choose(&contests)?;
    let (part, among) = match rules.national_rule() {
        Some(_) => (Part::AtLarge, Vec::new()),
        None => (Part::Seats, candidates(&rules)[..2].to_vec()),
    };
    let count = 1;
    Some((rules, PartyQuestion { part, among, count }))
}

/// Ascending.
fn candidates(rules: &ContestRules) -> Vec<GroupId> {
    let ids = rules.groups().iter().map(|it| it.id.clone());
    let mut ids: Vec<GroupId> = ids.filter(|id| !id.is_abstention()).collect();
    ids.sort();
    ids
}
