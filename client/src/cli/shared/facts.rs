//! A command's result as named facts. People and programs read the same facts.

use serde::{Serialize, Serializer};
use serde_json::Value;

/// The longest line to which single words are joined.
const LINE_WIDTH: usize = 80;

/// Facts in the order in which they are shown.
#[derive(Debug, Default)]
pub(crate) struct Facts {
    entries: Vec<(&'static str, Fact)>,
    json_only: Vec<&'static str>,
    text_only: Vec<&'static str>,
}

#[derive(Debug, Serialize)]
#[serde(untagged)]
enum Fact {
    Single(Value),
    List(Vec<Facts>),
}

impl Facts {
    /// Adds a fact. The output for people omits it if it is empty.
    #[must_use]
    pub(crate) fn with(mut self, name: &'static str, value: impl Serialize) -> Facts {
        self.entries.push((name, Fact::new(value)));
        self
    }

    #[must_use]
    pub(crate) fn with_nonempty(mut self, name: &'static str, value: impl Serialize) -> Facts {
        let fact = Fact::new(value);
        if !fact.lines().is_empty() {
            self.entries.push((name, fact));
        }
        self
    }

    #[must_use]
    pub(crate) fn with_list(mut self, name: &'static str, items: Vec<Facts>) -> Facts {
        self.entries.push((name, Fact::List(items)));
        self
    }

    /// Leaves the facts with these names out of the text, such as ids and numbers of leaves.
    #[must_use]
    pub(crate) fn only_in_json(mut self, names: &[&'static str]) -> Facts {
        self.json_only.extend(names);
        self
    }

    /// Adds a fact for people, in place of one that is [only in JSON](Self::only_in_json).
    #[must_use]
    pub(crate) fn with_screen_only(mut self, name: &'static str, value: impl Serialize) -> Facts {
        self.text_only.push(name);
        self.with(name, value)
    }

    fn without<'f>(&'f self, names: &'f [&'f str]) -> impl Iterator<Item = (&'f str, &'f Fact)> {
        let facts = self.entries.iter().map(|(name, fact)| (*name, fact));
        facts.filter(move |(name, _)| !names.contains(name))
    }

    /// One line for each fact, with the names in a column.
    pub(crate) fn lines(&self) -> Vec<String> {
        let widths = self.without(&self.json_only).map(|(name, _)| name.len());
        let width = widths.max().unwrap_or_default();
        let mut lines = Vec::new();
        for (name, fact) in self.without(&self.json_only) {
            let name = name.replace('_', " ");
            let names = std::iter::once(name.as_str()).chain(std::iter::repeat(""));
            let rows = names.zip(fact.lines());
            lines.extend(rows.map(|(name, line)| format!("{name:<width$}  {line}")));
        }
        lines
    }
}

impl Fact {
    fn new(value: impl Serialize) -> Fact {
        Fact::Single(serde_json::to_value(value).unwrap_or_default())
    }

    fn lines(&self) -> Vec<String> {
        match self {
            Fact::Single(value) => value_lines(value),
            Fact::List(items) => items.iter().flat_map(Facts::lines).collect(),
        }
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

impl Serialize for Facts {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.without(&self.text_only))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_and_programs_are_told_the_same() {
        let facts = Facts::default()
            .with("units", 9)
            .with("key_files", ["a.key", "b.key"])
            .with_nonempty("leaf", None::<u64>)
            .with_list("versions", vec![Facts::default().with("version", 1)]);
        let json = r#"{"units":9,"key_files":["a.key","b.key"],"versions":[{"version":1}]}"#;
        assert_eq!(serde_json::to_string(&facts).unwrap(), json);
        let lines = [
            "units      9",
            "key files  a.key, b.key",
            "versions   version  1",
        ];
        assert_eq!(facts.lines(), lines);
        let facts = facts
            .only_in_json(&["units", "versions"])
            .with_screen_only("precincts", 8);
        assert_eq!(serde_json::to_string(&facts).unwrap(), json);
        assert_eq!(facts.lines(), ["key files  a.key, b.key", "precincts  8"]);
    }
}
