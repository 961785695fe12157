//! Draws latency over time as an SVG. Each load has a panel with the 50th and the 99th percentile of each interval. A
//! pause of the cluster shows as a spike, which a percentile over the whole run may hide.

use std::fmt::Write;
use std::time::Duration;

use super::measurement::{Measurement, quantiles};
use super::report::{BenchReport, Row, System};

/// Number of intervals that a measurement is divided into.
const INTERVALS: u32 = 100;

const WIDTH: f64 = 720.0;
const PANEL_HEIGHT: f64 = 110.0;
const PLOT_HEIGHT: f64 = 80.0;

/// Panels below each other, each with a title and curves. The y axis of a panel goes from zero to its highest value.
#[derive(Debug, Default)]
pub(super) struct Drawing {
    panels: String,
    height: f64,
}

/// Colour and width of a curve.
#[derive(Debug, Clone, Copy)]
pub(super) struct Pen {
    pub(super) colour: &'static str,
    pub(super) width: f64,
}

/// A point of a curve: its horizontal position, from 0 to 1, and its value.
pub(super) type Point = (f64, f64);

impl Drawing {
    /// Adds a panel below the others.
    pub(super) fn panel(&mut self, title: &str, highest: f64, curves: &[(Pen, Vec<Point>)]) {
        // Writing to a string does not fail.
        let _ = writeln!(
            self.panels,
            "<text x=\"4\" y=\"{}\">{title}</text>",
            self.height + 14.0
        );
        for (Pen { colour, width }, points) in curves {
            let points = points.iter().map(|(x, value)| {
                let y = self.height + 20.0 + PLOT_HEIGHT * (1.0 - value / highest);
                format!("{:.1},{y:.1}", x * WIDTH)
            });
            let points: Vec<String> = points.collect();
            let _ = writeln!(
                self.panels,
                "<polyline fill=\"none\" stroke=\"{colour}\" stroke-width=\"{width}\" points=\"{}\"/>",
                points.join(" ")
            );
        }
        self.height += PANEL_HEIGHT;
    }

    pub(super) fn to_svg(&self) -> String {
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {WIDTH} {}\" \
             font-family=\"sans-serif\" font-size=\"11\">\n\
             <rect width=\"100%\" height=\"100%\" fill=\"white\"/>\n{}</svg>\n",
            self.height, self.panels
        )
    }
}

pub(super) fn draw(report: &BenchReport) -> String {
    let mut drawing = Drawing::default();
    for row in &report.rows {
        panel(&mut drawing, row);
    }
    drawing.to_svg()
}

fn panel(drawing: &mut Drawing, row: &Row) {
    let curves = curves(&row.measured);
    let p99 = curves.iter().map(|[_, p99]| *p99);
    let highest = p99.max().unwrap_or_default();
    let highest = highest.max(Duration::from_micros(1)).as_secs_f64();
    let colour = match row.system {
        System::Tally => "#0b5cad",
        System::Etcd => "#777777",
    };
    let title = format!(
        "{}, {}: half (thick) and 99 of 100 (thin) within; top {:.1} ms",
        row.system,
        row.load,
        highest * 1000.0
    );
    let polylines = [(0, 2.0), (1, 0.8)].map(|(curve, width)| {
        let points = (0_u32..).zip(&curves).map(|(index, times)| {
            let time = times.get(curve).copied().unwrap_or_default();
            (f64::from(index) / f64::from(INTERVALS), time.as_secs_f64())
        });
        (Pen { colour, width }, points.collect())
    });
    drawing.panel(&title, highest, &polylines);
}

/// The 50th and the 99th percentile of each interval.
fn curves(measurement: &Measurement) -> Vec<[Duration; 2]> {
    let intervals = (0..INTERVALS).map(|index| {
        let from = index;
        let until = index + 1;
        let from = measurement.length * from / INTERVALS;
        let until = measurement.length * until / INTERVALS;
        let samples = measurement.samples.iter();
        let samples =
            samples.filter(|sample| sample.answered_at >= from && sample.answered_at < until);
        quantiles(samples.map(|sample| sample.latency), [0.5, 0.99])
    });
    intervals.collect()
}
