//! Grafana's JSON for a board of panels, as far as our dashboards need it.

use serde_json::{Value, json};

const GRID_WIDTH: u64 = 24;

#[derive(Debug)]
pub(crate) struct Dashboard {
    /// Its file is `<name>.json`, its id `tally-<name>`.
    pub(crate) name: &'static str,
    /// Its title, after "Tally: ".
    pub(crate) title: &'static str,
    /// From left to right, and down.
    pub(crate) panels: Vec<Panel>,
}

/// A title, and a description that says what the panel shows and what is normal.
type Caption = [&'static str; 2];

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
    /// One sentence, coloured by a number.
    Headline,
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
    const fn new([title, description]: Caption, kind: PanelKind, size: (u64, u64)) -> Self {
        Self {
            title,
            description,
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
    pub(crate) fn stat(caption: Caption, expression: &str) -> Self {
        let with_nodes = format!("({expression}) and on () max(up{{job=\"tally\"}}) == 1");
        Self::stat_without_nodes(caption, &with_nodes)
    }

    /// The same for a figure that needs no node.
    pub(crate) fn stat_without_nodes(caption: Caption, expression: &str) -> Self {
        let mut panel = Self::new(caption, PanelKind::Stat, (4, 4)).query(expression, "");
        panel.thresholds = vec![(None, "blue")];
        panel.decimals(0)
    }

    /// The label `headline` of one series over the whole width: green for 0, red from 2 on, and orange between.
    pub(crate) fn headline(caption: Caption, expression: &str) -> Self {
        let panel = Self::new(caption, PanelKind::Headline, (GRID_WIDTH, 4));
        panel
            .query(expression, "{{headline}}")
            .low_is_good(0.5, 2.0)
    }

    /// Lines over time, two panels a row.
    pub(crate) const fn time_series(caption: Caption) -> Self {
        Self::new(caption, PanelKind::TimeSeries, (12, 8))
    }

    /// A table of current values, over the whole width.
    pub(crate) const fn table(caption: Caption) -> Self {
        Self::new(caption, PanelKind::Table, (GRID_WIDTH, 6))
    }

    /// Adds an expression. `legend` may use labels, as `{{instance}}`.
    pub(crate) fn query(mut self, expression: &str, legend: &'static str) -> Self {
        let expression = expression.to_owned();
        self.queries.push(Query { expression, legend });
        self
    }

    /// Sets the unit, by Grafana's names: `s`, `bytes`, `percentunit`, `reqps`.
    pub(crate) const fn unit(mut self, unit: &'static str) -> Self {
        self.unit = unit;
        self
    }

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
        let (width, height) = self.size;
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
                PanelKind::Stat | PanelKind::Headline => "stat",
                PanelKind::TimeSeries => "timeseries",
                PanelKind::Table => "table",
            },
            "title": self.title,
            "description": self.description,
            "gridPos": { "x": x, "y": y, "w": width, "h": height },
            "datasource": { "type": "prometheus", "uid": "${datasource}" },
            "fieldConfig": { "defaults": self.field_defaults(), "overrides": self.column_overrides() },
            "options": match self.kind {
                PanelKind::Stat => json!({ "colorMode": "background", "reduceOptions": { "calcs": ["last"] } }),
                PanelKind::Headline => json!({ "colorMode": "background", "textMode": "name", "reduceOptions": { "calcs": ["last"] } }),
                PanelKind::TimeSeries | PanelKind::Table => json!({}),
            },
            // One row for each node or alert, with a column for each expression.
            "transformations": if is_table { json!([{ "id": "merge", "options": {} }]) } else { json!([]) },
            "targets": targets.collect::<Vec<_>>(),
        })
    }

    /// How values are shown. A figure without a value is red.
    fn field_defaults(&self) -> Value {
        if self.thresholds.is_empty() {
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
        let by_name = |column: &str, properties: Value| {
            let matcher = json!({ "id": "byName", "options": column });
            json!({ "matcher": matcher, "properties": properties })
        };
        let hide = json!([{ "id": "custom.hidden", "value": true }]);
        let hidden_columns =
            ["Time", "job", "__name__"].map(|column| by_name(column, hide.clone()));
        let legends = self.queries.iter().map(|query| query.legend);
        let named_legends = legends.zip('A'..='Z').map(|(legend, ref_id)| {
            let (name, unit) = legend.split_once('|').unwrap_or((legend, "locale"));
            let title = json!({ "id": "displayName", "value": name });
            let unit = json!({ "id": "unit", "value": unit });
            by_name(&format!("Value #{ref_id}"), json!([title, unit]))
        });
        let url = "http://127.0.0.1:7310/runbooks/${__value.raw}";
        let link = json!({ "title": "What to do", "url": url, "targetBlank": true });
        let runbook = by_name("alertname", json!([{ "id": "links", "value": [link] }]));
        hidden_columns
            .into_iter()
            .chain(named_legends)
            .chain([runbook])
            .collect()
    }
}

impl Dashboard {
    /// The JSON that Grafana imports.
    pub(crate) fn json(&self) -> Value {
        let mut x = 0;
        let mut y = 0;
        let mut row_height = 0;
        let panels = self.panels.iter().enumerate().map(|(index, panel)| {
            let (width, height) = panel.size;
            if x + width > GRID_WIDTH {
                x = 0;
                y += row_height;
                row_height = 0;
            }
            let position = (x, y);
            row_height = row_height.max(height);
            x += width;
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
            "templating": { "list": self.variables() },
            "annotations": { "list": [leader_annotation()] },
            "links": [{ "type": "dashboards", "title": "Tally", "tags": ["tally"], "asDropdown": false }],
            "panels": panels,
        })
    }

    /// Its expressions, with Grafana's variables filled in.
    pub(crate) fn expressions(&self) -> impl Iterator<Item = String> {
        let queries = self.panels.iter().flat_map(|it| &it.queries);
        queries.map(|query| {
            let expression = query.expression.replace("$__rate_interval", "1m");
            expression.replace("$instance", ".+")
        })
    }

    /// The selectors above the board. That of a node is there only if a query uses it.
    fn variables(&self) -> Vec<Value> {
        let source = json!({ "name": "datasource", "type": "datasource", "query": "prometheus", "label": "Data source" });
        let node = json!({
            "name": "instance", "type": "query", "label": "Node", "query": "label_values(up{job=\"tally\"}, instance)",
            "datasource": { "type": "prometheus", "uid": "${datasource}" },
            "includeAll": true, "allValue": ".+", "current": { "text": "All", "value": "$__all" }, "refresh": 2,
        });
        let mut queries = self.panels.iter().flat_map(|it| &it.queries);
        if queries.any(|it| it.expression.contains("$instance")) {
            vec![source, node]
        } else {
            vec![source]
        }
    }
}

fn leader_annotation() -> Value {
    json!({
        "name": "Leader", "enable": true, "iconColor": "purple", "step": "15s",
        "datasource": { "type": "prometheus", "uid": "${datasource}" },
        "expr": "tally_raft_is_leader{job=\"tally\"} == 1 unless tally_raft_is_leader{job=\"tally\"} offset 15s == 1",
        "titleFormat": "{{instance}} leads",
    })
}
