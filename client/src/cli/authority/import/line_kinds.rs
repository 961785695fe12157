//! The option and the question about lines that are no candidates.

use caucus::{LineKind, Rules};
use clap::Args;
use dialoguer::Select;
use lists::candidates::LineKinds;
use lists::import::{Night, is_write_ins, proposed_kind};

use super::questions::NO_ANSWER;
use crate::cli::shared::contests::line_meaning;
use crate::cli::shared::{Exit, Failure, OrFail as _, Outcome, Output, warn};

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(super) struct LineOptions {
    /// What a line means: `several` people, a line that `never` wins, or one `candidate` [default: as its name suggests].
    #[arg(long = "line", value_name = "NAME=MEANING", value_parser = parse_line)]
    lines: Vec<(String, LineKind)>,
}

impl LineOptions {
    /// What these lines mean: by the options, by `old_rules`, or by their names and the answers in the `dialogue`.
    pub(super) fn choose<'n>(
        &self,
        (night, names): (Night, impl Iterator<Item = &'n String>),
        old_rules: Option<&Rules>,
        dialogue: Option<Output>,
    ) -> Outcome<LineKinds> {
        let names: Vec<&String> = names
            .filter(|it| !night.awards() && !is_write_ins(it))
            .collect();
        let is_same = |one: &str, other: &str| text::words(one) == text::words(other);
        if let Some((name, _)) = self
            .lines
            .iter()
            .find(|(name, _)| !names.iter().any(|it| is_same(it, name)))
        {
            let advice =
                "give a name from the ballot of a count of votes; write-ins need no --line";
            return Err(
                Failure::usage(format!("no line `{name}` can be given a meaning")).advise(advice),
            );
        }
        let mut kinds = LineKinds::new();
        for name in names {
            let proposed = proposed_kind(name);
            let given = self
                .lines
                .iter()
                .rfind(|(it, _)| is_same(it, name))
                .map(|(_, kind)| *kind);
            let mut old = old_rules
                .into_iter()
                .flat_map(Rules::parts)
                .flat_map(|part| {
                    let groups = part.groups().iter().filter(|it| it.name == *name);
                    groups.map(|it| part.line_kind(&it.id))
                });
            let known = given
                .or_else(|| old.next())
                .or_else(|| kinds.get(name).copied());
            let kind = match known {
                Some(kind) => kind,
                None if proposed == LineKind::Candidate => continue,
                None => confirm(name, proposed, dialogue)?,
            };
            kinds.insert(name.clone(), kind);
        }
        Ok(kinds)
    }
}

fn confirm(name: &str, proposed: LineKind, dialogue: Option<Output>) -> Outcome<LineKind> {
    if !dialogue.is_some_and(Output::can_ask) {
        let (meaning, option) = (line_meaning(proposed), format!("{name}=candidate"));
        let option = client_core::shell::word(&option);
        warn(&format!(
            "`{name}` {meaning}; if it can win like a candidate, give --line {option}"
        ));
        return Ok(proposed);
    }
    let index = Select::new()
        .with_prompt(format!("The line `{name}`"))
        .items(LineKind::ALL.map(line_meaning))
        .default(
            LineKind::ALL
                .iter()
                .position(|it| *it == proposed)
                .unwrap_or(0),
        )
        .interact()
        .or_fail(Exit::Interrupted, NO_ANSWER)?;
    Ok(LineKind::ALL.get(index).copied().unwrap_or(proposed))
}

fn parse_line(text: &str) -> Result<(String, LineKind), &'static str> {
    let parts = text.rsplit_once('=');
    let line = parts.and_then(|(name, kind)| {
        Some((
            name.to_owned(),
            LineKind::parse(text::words(kind).first()?)?,
        ))
    });
    line.ok_or("write the line's name, `=`, and `several`, `never` or `candidate`")
}
