//! Summaries and rankings as messages.

use caucus::{Line, Ranking, SheetRules};
use ledger::{Fault, Tables, View};
use proto::v1;
use results::{Announcement, Summary};

use super::SDE_DECIMALS;

/// `view` is that of the summary's contest, or of the whole election.
pub(super) fn encode<T: Tables>(
    view: &View<'_, T>,
    summary: &Summary,
) -> Result<v1::Summary, Fault> {
    let rules = summary.rules();
    let progress = summary.progress();
    let contest = rules.contest_heading();
    Ok(v1::Summary {
        outcome: outcome(view, summary)?,
        contest_name: contest.map_or_default(|it| it.name.clone()),
        ranking: summary.ranking().map(|it| ranking(rules, &it)),
        official: summary.official_status().as_str().to_owned(),
        progress: Some(v1::Progress {
            precincts: progress.units,
            not_reported: progress.not_reported,
            reported_once: progress.reported_once,
            confirmed: progress.confirmed,
            under_review: progress.under_review,
            not_published: progress.unpublished,
        }),
    })
}

pub(super) fn outcome<T: Tables>(
    view: &View<'_, T>,
    summary: &Summary,
) -> Result<Option<v1::Outcome>, Fault> {
    let contest = summary.rules().contest_heading();
    let announcement = Announcement::read(&view.of_contest(contest.map(|it| it.id)), summary)?;
    Ok(announcement.map(|it| v1::Outcome {
        stage: it.stage.to_owned(),
        text: it.text(),
        passed: it.passed,
        is_final: it.is_final,
        can_change: it.can_change,
        elected: it.elected,
        contest: contest.map_or_default(|it| it.id.to_string()),
        contest_name: contest.map_or_default(|it| it.name.clone()),
    }))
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
