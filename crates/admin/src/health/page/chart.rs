//! The charts of the last hour. Horizontal places are percentages, so that a chart fits any width and its text keeps
//! its size.

use std::collections::BTreeSet;

use caucus::with_commas;
use files::text::joined;
use maud::{Html, html};

use crate::health::history::CHART_MINUTES;
use crate::health::summary::{ChartData, ChartMinute, NO_FIGURE};

/// The top and the bottom of the drawing, in pixels.
const TOP: u64 = 20;
const BOTTOM: u64 = 116;

/// A minute's place from the left, and its figure.
type Point = (u64, u64);

pub(super) fn bars(points: &[Point], scale_max: u64) -> Html {
    html! {
        @for (column, value) in points {
            @let y = y_pixel(*value, scale_max);
            rect x=(x_percent(*column, 1)) y=(y) width="1.3%" height=(BOTTOM - y) {}
        }
    }
}

/// Minutes without a figure leave a gap.
pub(super) fn line(points: &[Point], scale_max: u64) -> Html {
    html! {
        @for (column, value) in points { circle cx=(x_percent(*column, 5)) cy=(y_pixel(*value, scale_max)) r="2" {} }
        @for [(from, before), (to, after)] in points.array_windows() {
            @if from + 1 == *to {
                line.value x1=(x_percent(*from, 5)) y1=(y_pixel(*before, scale_max)) x2=(x_percent(*to, 5)) y2=(y_pixel(*after, scale_max)) {}
            }
        }
    }
}

pub(super) fn render(
    title: &str,
    charts: &ChartData,
    figure: fn(&ChartMinute) -> Option<u64>,
    draw: impl Fn(&[Point], u64) -> Html,
) -> Html {
    let newest = charts.minutes.last();
    let column = |minute: &ChartMinute| {
        let ago = newest.map_or(0, |newest| newest.start.saturating_sub(minute.start)) / 60;
        (CHART_MINUTES - 1).saturating_sub(ago)
    };
    let minutes = charts.minutes.iter();
    let point = |minute: &ChartMinute| Some((column(minute), figure(minute)?));
    let points: Vec<Point> = minutes.clone().filter_map(point).collect();
    let highest = points.iter().map(|(_, value)| *value).max().unwrap_or(0);
    let scale_max = round_up(highest);
    let stops = minutes.filter(|it| !it.stopped_nodes.is_empty());
    let [start_label, middle_label] = &charts.time_labels;
    html! {
        div.title { h2 { (title) } b { (newest.and_then(figure).map_or_else(|| NO_FIGURE.to_owned(), |it| with_commas(&it))) } }
        svg role="img" aria-label={ (title) ": at most " (highest) " in the last hour" } {
            @for value in [0, scale_max / 2, scale_max] {
                @let y = y_pixel(value, scale_max);
                line x1="0" x2="100%" y1=(y) y2=(y) {}
                text x="-6" y=(y + 4) text-anchor="end" { (with_commas(&value)) }
            }
            (draw(&points, scale_max))
            @for stop in stops.clone() { line.stop x1=(x_percent(column(stop), 5)) x2=(x_percent(column(stop), 5)) y1="4" y2=(BOTTOM) {} }
            // Several labels would cover each other.
            @if let Some(stop) = stops.clone().next_back() {
                @let (anchor, gap) = if column(stop) < CHART_MINUTES / 2 { ("start", 4) } else { ("end", -4) };
                text.stop x=(x_percent(column(stop), 5)) dx=(gap) y="13" text-anchor=(anchor) { (joined(BTreeSet::from_iter(&stop.stopped_nodes), ", ")) " stopped answering" }
            }
            @for (x, anchor, label) in [("0", "start", start_label.as_str()), ("50%", "middle", middle_label), ("100%", "end", "now")] {
                text x=(x) y=(BOTTOM + 18) text-anchor=(anchor) { (label) }
            }
        }
    }
}

/// A place within a minute's column, in tenths of its width.
fn x_percent(column: u64, tenths: u64) -> String {
    let hundredths = (column * 10 + tenths) * 1_000 / CHART_MINUTES;
    format!("{}.{:02}%", hundredths / 100, hundredths % 100)
}

fn y_pixel(value: u64, scale_max: u64) -> u64 {
    BOTTOM.saturating_sub(value.saturating_mul(BOTTOM - TOP).div_ceil(scale_max))
}

/// The top of the scale: 10, 20, 50, 100 and so on.
fn round_up(highest: u64) -> u64 {
    let mut steps = (1..18).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
    steps.find(|step| *step >= highest).unwrap_or(highest)
}
