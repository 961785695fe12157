//! Reads the table of steps, and chooses those that `--steps` needs.

use std::collections::BTreeSet;

use anyhow::{Context, bail, ensure};

pub(super) const TABLE: &str = include_str!("steps.txt");

#[derive(Debug, Default)]
pub(super) struct Plan {
    pub(super) variables: Vec<(&'static str, &'static str)>,
    pub(super) steps: Vec<Step>,
}

#[derive(Debug)]
pub(super) struct Step {
    pub(super) name: &'static str,
    needs: Vec<&'static str>,
    /// Lines of a shell that run first, and are not timed.
    pub(super) preparations: Vec<&'static str>,
    pub(super) action: Action,
}

/// A shell expands the commands and the paths.
#[derive(Debug, Clone, Copy)]
pub(super) enum Action {
    /// `tally …`, `node …` or `sh …`. With `until 'TEXT'` before it, the command is killed when it has printed the text.
    Run {
        line: &'static str,
        until: Option<&'static str>,
    },
    /// `start nodes`
    StartNodes,
    /// `stop nodes`. It is not timed.
    StopNodes,
    /// `report`: every chair sends a sheet.
    Report,
    /// `get CALLER PATH`. The caller is `anybody`, or has a card (`supervisor`, `publisher`) or a key of that role.
    Get {
        caller: &'static str,
        path: &'static str,
    },
    /// `get other routes`: anybody reads each route that has no step of its own.
    GetOtherRoutes,
    /// `post FILE PATH`
    Post {
        file: &'static str,
        path: &'static str,
    },
    /// `sign in`: a supervisor signs in.
    SignIn,
    /// `send photograph`: the chair of `UNIT` sends `photo.png`.
    SendPhotograph,
    /// `skip REASON`
    Skip(&'static str),
}

impl Plan {
    pub(super) fn parse(table: &'static str) -> anyhow::Result<Self> {
        let mut plan = Self::default();
        let mut preparations = Vec::new();
        let is_content = |line: &&str| !line.is_empty() && !line.starts_with('#');
        for line in table.lines().filter(is_content) {
            let columns: Vec<_> = line.splitn(3, '|').map(str::trim).collect();
            if let Some(preparation) = line.strip_prefix("$ ") {
                preparations.push(preparation);
            } else if let [names, needs, action] = columns[..] {
                let action = Action::parse(action);
                let action = action.with_context(|| format!("`{line}` has no known action"))?;
                for name in names.split(", ") {
                    let step = Step {
                        name,
                        needs: needs.split_terminator(", ").collect(),
                        preparations: std::mem::take(&mut preparations),
                        action,
                    };
                    plan.push(step)?;
                }
            } else if let Some(variable) = line.split_once('=') {
                plan.variables.push(variable);
            } else {
                bail!("`{line}` is neither a step nor a variable");
            }
        }
        Ok(plan)
    }

    fn push(&mut self, step: Step) -> anyhow::Result<()> {
        let name = step.name;
        ensure!(!self.has(name), "two steps are named `{name}`");
        for need in &step.needs {
            ensure!(self.has(need), "`{name}` needs `{need}` before it");
        }
        self.steps.push(step);
        Ok(())
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.steps.iter().any(|step| step.name == name)
    }

    /// The named steps and those that they need, in the table's order. Without names, all steps.
    pub(super) fn choose(&self, names: &[String]) -> anyhow::Result<Vec<&Step>> {
        let mut needed = BTreeSet::new();
        for name in names {
            ensure!(self.has(name), "steps.txt has no step `{name}`");
            needed.insert(name.as_str());
        }
        let mut chosen = Vec::new();
        for step in self.steps.iter().rev() {
            if names.is_empty() || needed.contains(step.name) {
                needed.extend(step.needs.iter().copied());
                chosen.push(step);
            }
        }
        chosen.reverse();
        Ok(chosen)
    }
}

impl Action {
    fn parse(text: &'static str) -> Option<Self> {
        Some(match text.split_once(' ').unwrap_or((text, "")) {
            ("tally" | "node" | "sh", _) => Self::Run {
                line: text,
                until: None,
            },
            ("until", rest) => {
                let (awaited, line) = rest.strip_prefix('\'')?.split_once("' ")?;
                let until = Some(awaited);
                Self::Run { line, until }
            }
            ("start", "nodes") => Self::StartNodes,
            ("stop", "nodes") => Self::StopNodes,
            ("report", "") => Self::Report,
            ("get", "other routes") => Self::GetOtherRoutes,
            ("get", rest) => {
                let (caller, path) = rest.split_once(' ')?;
                Self::Get { caller, path }
            }
            ("post", rest) => {
                let (file, path) = rest.split_once(' ')?;
                Self::Post { file, path }
            }
            ("sign", "in") => Self::SignIn,
            ("send", "photograph") => Self::SendPhotograph,
            ("skip", reason) => Self::Skip(reason),
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn choose_adds_only_needed_steps() {
        let plan = Plan::parse(TABLE).unwrap();
        let chosen = plan.choose(&["log verify".to_owned()]).unwrap();
        let names: Vec<_> = chosen.iter().map(|step| step.name).collect();
        assert_eq!(
            names.join(", "),
            "rehearse, the nodes' restart, all reports, publish, close, certify, log verify"
        );
    }

    #[test]
    fn choose_refuses_an_unknown_name() {
        let plan = Plan::parse(TABLE).unwrap();
        assert!(plan.choose(&["verify".to_owned()]).is_err());
    }
}
