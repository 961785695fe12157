//! Grafana's JSON for a board of panels, as far as our dashboards need it.

use serde_json::{Value, json};

/// Grafana's grid is this wide.
const GRID_WIDTH: u64 = 24;

/// One dashboard.
#[derive(Debug)]
pub(crate) struct Dashboard {
    /// Its file is `<name>.json`, its id `tally-<name>`.
    pub(crate) name: &'static str,
    /// Its title, after "Tally: ".
    pub(crate) title: &'static str,
    /// From left to right, and down.
    pub(crate) panels: Vec<Panel>,
}

/// One panel.
#[derive(Debug)]
pub(crate) struct Panel {
    title: &'static str,
    description: &'static str,
    /// The width, in 24ths of the board, and the height in rows.
    size: (u64, u64),
    kind: PanelKind,
    unit: &'static str,
    decimals: Option<u8>,
    /// The values at which a figure changes its colour.
    thresholds: Vec<(Option<f64>, &'static str)>,
    queries: Vec<Query>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PanelKind {
    /// One large number.
    Stat,
    /// Lines over time.
    TimeSeries,
    /// A row for each node or alert, as it is now.
    Table,
}

#[derive(Debug)]
struct Query {
    expression: String,
    legend: &'static str,
}

impl Panel {
    const fn new(title: &'static str, kind: PanelKind, size: (u64, u64)) -> Self {
        Self {
            title,
            description: "",
            size,
            kind,
            unit: "locale",
            decimals: None,
            thresholds: Vec::new(),
            queries: Vec::new(),
        }
    }

    /// One whole number as it is now, in a colour that judges nothing. While no node answers there is none, although
    /// rates and defaults would still give one.
    pub(crate) fn stat(title: &'static str, expression: &str) -> Self {
        let current = format!("({expression}) and on () max(up{{job=\"tally\"}}) == 1");
        let mut panel = Self::new(title, PanelKind::Stat, (4, 4)).query(&current, "");
        panel.thresholds = vec![(None, "blue")];
        panel.decimals(0)
    }

    /// Lines over time, two panels a row.
    pub(crate) const fn time_series(title: &'static str) -> Self {
        Self::new(title, PanelKind::TimeSeries, (12, 8))
    }

    /// A table of current values, over the whole width.
    pub(crate) const fn table(title: &'static str) -> Self {
        Self::new(title, PanelKind::Table, (GRID_WIDTH, 6))
    }

    /// Adds an expression. `legend` may use labels, as `{{instance}}`.
    pub(crate) fn query(mut self, expression: &str, legend: &'static str) -> Self {
        let expression = expression.to_owned();
        self.queries.push(Query { expression, legend });
        self
    }

    /// Sets the explanation, for people who see the panel for the first time.
    pub(crate) const fn description(mut self, description: &'static str) -> Self {
        self.description = description;
        self
    }

    /// Sets the unit, by Grafana's names: `s`, `bytes`, `percentunit`, `reqps`.
    pub(crate) const fn unit(mut self, unit: &'static str) -> Self {
        self.unit = unit;
        self
    }

    /// Sets the number of digits after the point.
    pub(crate) const fn decimals(mut self, decimals: u8) -> Self {
        self.decimals = Some(decimals);
        self
    }

    /// Good below `warn`, bad from `bad` on.
    pub(crate) fn low_is_good(mut self, warn: f64, bad: f64) -> Self {
        self.thresholds = vec![(None, "green"), (Some(warn), "orange"), (Some(bad), "red")];
        self
    }

    /// Bad below `warn`, good from `good` on.
    pub(crate) fn high_is_good(mut self, warn: f64, good: f64) -> Self {
        self.thresholds = vec![(None, "red"), (Some(warn), "orange"), (Some(good), "green")];
        self
    }

    fn json(&self, id: usize, (x, y): (u64, u64)) -> Value {
        let (w, h) = self.size;
        let is_table = self.kind == PanelKind::Table;
        let targets = self.queries.iter().zip('A'..='Z').map(|(query, ref_id)| {
            json!({
                "refId": ref_id.to_string(),
                "expr": query.expression,
                "legendFormat": query.legend,
                "instant": self.kind != PanelKind::TimeSeries,
                "range": self.kind == PanelKind::TimeSeries,
                "format": if is_table { "table" } else { "time_series" },
            })
        });
        json!({
            "id": id,
            "type": match self.kind {
                PanelKind::Stat => "stat",
                PanelKind::TimeSeries => "timeseries",
                PanelKind::Table => "table",
            },
            "title": self.title,
            "description": self.description,
            "gridPos": { "x": x, "y": y, "w": w, "h": h },
            "datasource": { "type": "prometheus", "uid": "${datasource}" },
            "fieldConfig": { "defaults": self.field_defaults(), "overrides": self.column_overrides() },
            "options": if self.kind == PanelKind::Stat {
                json!({ "colorMode": "background", "reduceOptions": { "calcs": ["last"] } })
            } else {
                json!({})
            },
            // One row for each node or alert, with a column for each expression.
            "transformations": if is_table { json!([{ "id": "merge", "options": {} }]) } else { json!([]) },
            "targets": targets.collect::<Vec<_>>(),
        })
    }

    /// How values are shown. A figure without a value is red.
    fn field_defaults(&self) -> Value {
        if self.kind != PanelKind::Stat {
            return json!({ "unit": self.unit });
        }
        let thresholds = self.thresholds.iter();
        let thresholds = thresholds.map(|(value, color)| json!({ "value": value, "color": color }));
        json!({
            "unit": self.unit,
            "decimals": self.decimals,
            "color": { "mode": "thresholds" },
            "thresholds": { "mode": "absolute", "steps": thresholds.collect::<Vec<_>>() },
            "mappings": [{
                "type": "special",
                "options": { "match": "null+nan", "result": { "text": "No data", "color": "red" } },
            }],
        })
    }

    /// Names the columns of a table, and hides those without information.
    fn column_overrides(&self) -> Vec<Value> {
        if self.kind != PanelKind::Table {
            return Vec::new();
        }
        let hidden = ["Time", "job", "__name__"].map(|column| {
            json!({
                "matcher": { "id": "byName", "options": column },
                "properties": [{ "id": "custom.hidden", "value": true }],
            })
        });
        let named = self.queries.iter().zip('A'..='Z').map(|(query, ref_id)| {
            let (name, unit) = query.legend.split_once('|').unwrap_or((query.legend, "locale"));
            json!({
                "matcher": { "id": "byName", "options": format!("Value #{ref_id}") },
                "properties": [{ "id": "displayName", "value": name }, { "id": "unit", "value": unit }],
            })
        });
        let runbook = json!({
            "matcher": { "id": "byName", "options": "alertname" },
            "properties": [{ "id": "links", "value": [{
                "title": "What to do",
                "url": "${prometheus}/user/runbooks/${__value.raw}.md",
                "targetBlank": true,
            }] }],
        });
        hidden.into_iter().chain(named).chain([runbook]).collect()
    }
}

impl Dashboard {
    /// The JSON that Grafana imports.
    pub(crate) fn json(&self) -> Value {
        let (mut x, mut y, mut row_height) = (0, 0, 0);
        let panels = self.panels.iter().enumerate().map(|(index, panel)| {
            let (w, h) = panel.size;
            if x + w > GRID_WIDTH {
                (x, y, row_height) = (0, y + row_height, 0);
            }
            let position = (x, y);
            (x, row_height) = (x + w, row_height.max(h));
            panel.json(index + 1, position)
        });
        let panels: Vec<Value> = panels.collect();
        json!({
            "uid": format!("tally-{}", self.name),
            "title": format!("Tally: {}", self.title),
            "tags": ["tally"],
            "schemaVersion": 39,
            "version": 1,
            "editable": true,
            "refresh": "5s",
            "time": { "from": "now-30m", "to": "now" },
            "timezone": "",
            "templating": { "list": variables() },
            "annotations": { "list": [leader_annotation()] },
            "links": [{ "type": "dashboards", "title": "Tally", "tags": ["tally"], "asDropdown": false }],
            "panels": panels,
        })
    }
}

/// The variables that can be chosen above a board.
fn variables() -> Value {
    json!([
        { "name": "datasource", "type": "datasource", "query": "prometheus", "label": "Data source" },
        {
            "name": "instance", "type": "query", "label": "Node", "query": "label_values(up{job=\"tally\"}, instance)",
            "datasource": { "type": "prometheus", "uid": "${datasource}" },
            "includeAll": true, "allValue": ".+", "current": { "text": "All", "value": "$__all" }, "refresh": 2,
        },
        {
            "name": "prometheus", "type": "textbox", "label": "Runbooks at", "query": "http://localhost:9090",
            "current": { "text": "http://localhost:9090", "value": "http://localhost:9090" },
        },
    ])
}

/// Marks the times at which another node begins to lead.
fn leader_annotation() -> Value {
    json!({
        "name": "Leader", "enable": true, "iconColor": "purple", "step": "15s",
        "datasource": { "type": "prometheus", "uid": "${datasource}" },
        "expr": "tally_raft_is_leader{job=\"tally\"} == 1 unless tally_raft_is_leader{job=\"tally\"} offset 15s == 1",
        "titleFormat": "{{instance}} leads",
    })
}
