//! Summaries and rankings as messages.

use caucus::{Line, Ranking, SheetRules};
use proto::v1;
use results::{ContestResult, Summary};

use super::SDE_DECIMALS;

pub(super) fn of_contest(contest: &ContestResult) -> v1::Summary {
    v1::Summary {
        outcome: outcome(contest),
        ranking: contest.ranking().map(|it| ranking(&contest.rules, it)),
        ..without_ranking(contest)
    }
}

pub(super) fn without_ranking(summary: &Summary) -> v1::Summary {
    let progress = summary.progress;
    let contest = summary.rules.contest_heading();
    v1::Summary {
        outcome: None,
        contest_name: contest.map_or_default(|it| it.name.clone()),
        ranking: None,
        official: summary.official.as_str().to_owned(),
        progress: Some(v1::Progress {
            precincts: progress.units,
            not_reported: progress.not_reported,
            reported_once: progress.reported_once,
            confirmed: progress.confirmed,
            under_review: progress.under_review,
            not_published: progress.unpublished,
        }),
    }
}

pub(crate) fn outcome(contest: &ContestResult) -> Option<v1::Outcome> {
    let heading = contest.rules.contest_heading();
    let announcement = contest.announcement.as_ref()?;
    let questions = announcement.ranking.party_questions().into_iter();
    let questions = questions.map(|it| v1::PartyQuestion {
        part: it.part.to_string(),
        among: it.among.iter().map(ToString::to_string).collect(),
        count: it.count,
    });
    Some(v1::Outcome {
        stage: announcement.stage.to_owned(),
        text: announcement.text(),
        passed: announcement.passed,
        is_final: announcement.is_final,
        can_change: announcement.can_change,
        elected: announcement.elected.clone(),
        contest: heading.map_or_default(|it| it.id.to_string()),
        contest_name: heading.map_or_default(|it| it.name.clone()),
        party_questions: questions.collect(),
    })
}

pub(super) fn terms(contest: &ContestResult) -> v1::ContestTerms {
    let rulings = contest.decisions.rulings.iter().map(|it| v1::Ruling {
        part: it.part.to_string(),
        among: it.among.iter().map(ToString::to_string).collect(),
        shares: it
            .shares
            .iter()
            .map(|(id, count)| (id.to_string(), *count))
            .collect(),
    });
    v1::ContestTerms {
        contest: contest.id().map_or_default(|it| it.to_string()),
        doubtful_units: contest
            .doubtful_units()
            .map(|it| it.id.to_string())
            .collect(),
        rulings: rulings.collect(),
        ranking: contest.ranking().map(|it| ranking(&contest.rules, it)),
    }
}

pub(super) fn ranking(rules: &SheetRules, ranking: &Ranking) -> v1::Ranking {
    let ids = |lines: &[Line]| lines.iter().map(|it| it.group.to_string()).collect();
    let (leaders, margin) = ranking.first_place();
    let doubtful_units = ranking.doubtful_units().iter();
    let has_seats = !ranking.method().is_plurality();
    let seats = ranking.lines().iter().filter(|_| has_seats);
    v1::Ranking {
        seats: seats.map(|it| it.seat.as_str().to_owned()).collect(),
        order: ids(ranking.lines()),
        leaders: ids(leaders),
        margin: margin.decimal(rules.award().map_or(0, |_| SDE_DECIMALS)),
        headline: ranking.headline_text(),
        being_checked: doubtful_units.map(|it| it.id.to_string()).collect(),
    }
}
