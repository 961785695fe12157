//! The text of a result for people: a row for each field of its JSON, with the names in a column.

use std::{fmt, iter};

use serde::de::{MapAccess, Visitor};
use serde::{Deserializer as _, Serialize};
use serde_json::Value;

use super::Joined;

/// The longest line to which single words are joined.
const LINE_WIDTH: usize = 80;

/// Names and values in the order in which they are shown. An empty value has no line.
#[derive(Debug, Default)]
#[must_use]
pub(crate) struct Rows(Vec<(String, Value)>);

impl Rows {
    /// The fields of a struct. They are read back from its JSON text, because a [`Value`] would sort them.
    pub(crate) fn of(result: &impl Serialize) -> Rows {
        let json = serde_json::to_string(result).unwrap_or_default();
        let mut parser = serde_json::Deserializer::from_str(&json);
        parser.deserialize_map(Rows::default()).unwrap_or_default()
    }

    /// Leaves out fields that only programs need, such as ids and numbers of leaves.
    pub(crate) fn without(mut self, fields: &[&str]) -> Rows {
        self.0.retain(|(name, _)| !fields.contains(&name.as_str()));
        self
    }

    /// Shows another row in the place of a field.
    pub(crate) fn replace(mut self, field: &str, name: &str, value: impl Into<Value>) -> Rows {
        if let Some(row) = self.0.iter_mut().find(|row| row.0 == field) {
            *row = (name.to_owned(), value.into());
        }
        self
    }

    pub(crate) fn row(mut self, name: &str, value: impl Into<Value>) -> Rows {
        self.0.push((name.to_owned(), value.into()));
        self
    }

    pub(crate) fn lines(&self) -> Vec<String> {
        let widths = self.0.iter().map(|(name, _)| name.len());
        let width = widths.max().unwrap_or_default();
        let mut lines = Vec::new();
        for (name, value) in &self.0 {
            let name = name.replace('_', " ");
            let names = iter::once(name.as_str()).chain(iter::repeat(""));
            let rows = names.zip(value_lines(value));
            lines.extend(rows.map(|(name, line)| format!("{name:<width$}  {line}")));
        }
        lines
    }

    pub(crate) fn text(&self) -> String {
        self.lines().join("\n")
    }

    pub(crate) fn text_under(&self, headline: &str) -> String {
        iter::once(headline.to_owned())
            .chain(self.lines())
            .joined("\n")
    }
}

impl<'de> Visitor<'de> for Rows {
    type Value = Rows;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut fields: A) -> Result<Rows, A::Error> {
        while let Some(field) = fields.next_entry()? {
            self.0.push(field);
        }
        Ok(self)
    }
}

fn value_lines(value: &Value) -> Vec<String> {
    match value {
        Value::Null => Vec::new(),
        Value::Bool(true) => vec!["yes".to_owned()],
        Value::Bool(false) => vec!["no".to_owned()],
        Value::String(text) => text.lines().map(str::to_owned).collect(),
        Value::Array(values) => {
            let mut lines: Vec<String> = Vec::new();
            for item in values.iter().flat_map(value_lines) {
                match lines.last_mut() {
                    // Single words share a line; texts with spaces do not.
                    Some(last)
                        if !item.contains(' ')
                            && last.len().saturating_add(item.len()) < LINE_WIDTH =>
                    {
                        last.push_str(", ");
                        last.push_str(&item);
                    }
                    Some(_) | None => lines.push(item),
                }
            }
            lines
        }
        Value::Number(_) | Value::Object(_) => vec![value.to_string()],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Serialize)]
    struct Example {
        units: u64,
        leaf: Option<u64>,
        key_files: [&'static str; 2],
    }

    const EXAMPLE: Example = Example {
        units: 9,
        leaf: None,
        key_files: ["a.key", "b.key"],
    };

    #[test]
    fn rows_keep_the_order_of_fields_and_omit_empty_values() {
        let lines = ["units      9", "key files  a.key, b.key"];
        assert_eq!(Rows::of(&EXAMPLE).lines(), lines);
    }

    #[test]
    fn rows_can_be_left_out_replaced_and_added() {
        let rows = Rows::of(&EXAMPLE)
            .without(&["key_files"])
            .replace("units", "precincts", 8)
            .row("open", true);
        let text = "Done.\nprecincts  8\nopen       yes";
        assert_eq!(rows.text_under("Done."), text);
    }
}
