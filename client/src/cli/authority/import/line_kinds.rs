//! The option and the question about lines that are no candidates.

use caucus::{ElectionRules, LineKind};
use clap::Args;
use files::text;
use import::candidates::LineKinds;
use import::election::{NightTemplate, guess_line_kind, is_write_ins};

use crate::cli::shared::contests::line_kind_text;
use crate::cli::shared::dialogue::Dialogue;
use crate::cli::shared::{CliError, CliResult, warn};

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
        template: NightTemplate,
        names: impl Iterator<Item = &'n String>,
        old_rules: Option<&ElectionRules>,
        dialogue: Dialogue,
    ) -> CliResult<LineKinds> {
        let names: Vec<&String> = names
            .filter(|it| !template.elects_delegates() && !is_write_ins(it))
            .collect();
        let is_same = |one: &str, other: &str| text::words(one) == text::words(other);
        let is_on_ballot = |name: &str| names.iter().any(|it| is_same(it, name));
        if let Some((name, _)) = self.lines.iter().find(|(name, _)| !is_on_ballot(name)) {
            let what = format!("no line `{name}` can be given a meaning");
            return Err(CliError::usage(what).advise(
                "give a name from the ballot of a count of votes; write-ins need no --line",
            ));
        }
        let mut kinds = LineKinds::new();
        for name in names {
            let proposed_kind = guess_line_kind(name);
            let line_flag = self.lines.iter().rfind(|(it, _)| is_same(it, name));
            let known_kind = line_flag
                .map(|(_, kind)| *kind)
                .or_else(|| kind_in(old_rules?, name))
                .or_else(|| kinds.get(name).copied());
            let kind = match known_kind {
                Some(kind) => kind,
                None if proposed_kind == LineKind::Candidate => continue,
                None => ask_kind(name, proposed_kind, dialogue)?,
            };
            kinds.insert(name.clone(), kind);
        }
        Ok(kinds)
    }
}

fn kind_in(rules: &ElectionRules, name: &str) -> Option<LineKind> {
    rules.contests_in_order().find_map(|part| {
        let group = part.groups().iter().find(|it| it.name == name)?;
        Some(part.line_kind(&group.id))
    })
}

fn ask_kind(name: &str, proposed_kind: LineKind, dialogue: Dialogue) -> CliResult<LineKind> {
    let default = LineKind::ALL.iter().position(|it| *it == proposed_kind);
    let meanings = LineKind::ALL.map(line_kind_text);
    let question = format!("The line `{name}`");
    let index = dialogue.select(&question, &meanings, default.unwrap_or(0))?;
    let kind = LineKind::ALL.get(index).copied().unwrap_or(proposed_kind);
    if kind == proposed_kind {
        let option = cluster_client::shell::quote_word(&format!("{name}=candidate"));
        warn(&format!(
            "`{name}` {}; if it can win like a candidate, give --line {option}",
            line_kind_text(kind)
        ));
    }
    Ok(kind)
}

fn parse_line(text: &str) -> Result<(String, LineKind), &'static str> {
    const FORMAT: &str = "write the line's name, `=`, and `several`, `never` or `candidate`";
    let (name, kind) = text.rsplit_once('=').ok_or(FORMAT)?;
    let kind = text::words(kind).first().and_then(|it| LineKind::parse(it));
    Ok((name.to_owned(), kind.ok_or(FORMAT)?))
}
