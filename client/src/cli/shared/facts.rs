//! A command's result as named facts. People and programs read the same facts.

use serde::{Serialize, Serializer};
use serde_json::Value;

/// The longest line to which single words are joined.
const LINE_WIDTH: usize = 80;

/// Facts in the order in which they are shown.
#[derive(Debug, Default)]
pub(crate) struct Facts(Vec<(&'static str, Fact)>);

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
        self.0.push((name, Fact::new(value)));
        self
    }

    #[must_use]
    pub(crate) fn with_nonempty(mut self, name: &'static str, value: impl Serialize) -> Facts {
        let fact = Fact::new(value);
        if !fact.lines().is_empty() {
            self.0.push((name, fact));
        }
        self
    }

    #[must_use]
    pub(crate) fn with_list(mut self, name: &'static str, items: Vec<Facts>) -> Facts {
        self.0.push((name, Fact::List(items)));
        self
    }

    /// One line for each fact, with the names in a column.
    pub(crate) fn lines(&self) -> Vec<String> {
        let width = self.0.iter().map(|(name, _)| name.len()).max();
        let width = width.unwrap_or_default();
        let mut lines = Vec::new();
        for (name, fact) in &self.0 {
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
        serializer.collect_map(self.0.iter().map(|(name, fact)| (name, fact)))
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
    }
}
