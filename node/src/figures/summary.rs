//! Summaries and rankings as messages.

use caucus::{Line, Ranking, Rules};
use export::Summary;
use proto::v1;

use super::PLACES;

pub(super) fn encode(summary: &Summary) -> v1::Summary {
    let (rules, progress) = (summary.rules(), summary.progress());
    v1::Summary {
        contest_name: rules
            .contest()
            .map(|it| it.name.clone())
            .unwrap_or_default(),
        ranking: summary.ranking().map(|it| ranking(rules, &it)),
        official: summary.official().as_str().to_owned(),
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

pub(super) fn ranking(rules: &Rules, ranking: &Ranking) -> v1::Ranking {
    let ids = |lines: &[Line]| lines.iter().map(|it| it.group.to_string()).collect();
    let (first, margin) = ranking.first();
    let units = ranking.being_checked().iter();
    let seats = ranking
        .lines()
        .iter()
        .filter(|_| !ranking.method().is_plain());
    v1::Ranking {
        seats: seats.map(|it| it.seat.as_str().to_owned()).collect(),
        order: ids(ranking.lines()),
        leaders: ids(first),
        margin: margin.decimal(rules.award().map_or(0, |_| PLACES)),
        headline: ranking.headline_text(),
        being_checked: units.map(|it| it.id.to_string()).collect(),
    }
}
