//! One line of a trace, read from JSON.

use std::collections::BTreeMap;

use serde_json::Value;

/// One event of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// Time in microseconds, by the clock that all nodes share.
    pub at_micros: u64,
    /// The node's ordinal.
    pub node: u64,
    /// Which run of the node this is, from 1.
    pub incarnation: u64,
    pub event: String,
    /// The event's other numbers, by name.
    pub numbers: BTreeMap<String, u64>,
}

/// The text is not a line of a trace.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a line of a trace: {0}")]
pub struct LineError(String);

impl Line {
    pub fn parse(text: &str) -> Result<Self, LineError> {
        let line_error = || LineError(text.to_owned());
        let value: Value = serde_json::from_str(text).map_err(|_| line_error())?;
        let object = value.as_object().ok_or_else(line_error)?;
        let number = |name: &str| {
            object
                .get(name)
                .and_then(Value::as_u64)
                .ok_or_else(line_error)
        };
        let event = object
            .get("event")
            .and_then(Value::as_str)
            .ok_or_else(line_error)?;
        let numbers = object.iter().filter_map(|(name, value)| {
            let number = value.as_u64()?;
            Some((name.clone(), number))
        });
        Ok(Self {
            at_micros: number("at")?,
            node: number("node")?,
            incarnation: number("incarnation")?,
            event: event.to_owned(),
            numbers: numbers.collect(),
        })
    }

    pub fn number(&self, name: &str) -> Option<u64> {
        self.numbers.get(name).copied()
    }
}
