//! Reads the list of people who get cards.

use std::path::Path;

use cluster_client::{CliError, CliResult};
use files::text::words;
use headquarters::Role;
use spreadsheet::{Row, Table, TableError};

use crate::file_kind::ExpectedFileKind;
use crate::{Warn, names};

pub(crate) const MAX_CARD_NUMBER: u32 = 10_000;

/// What the columns with whole, first and last names may be called.
const FULL_NAMES: [&str; 3] = ["name", "full_name", "fullname"];
const FIRST_NAMES: [&str; 4] = ["first_name", "firstname", "given_name", "first"];
const LAST_NAMES: [&str; 5] = ["last_name", "lastname", "surname", "family_name", "last"];

#[derive(Debug)]
pub struct ListedPerson {
    pub(crate) line: u64,
    pub name: String,
    pub role: Role,
    pub number: Option<u32>,
}

pub fn role_name(role: Role) -> String {
    format!("{role:?}").to_lowercase()
}

pub fn read_people(path: &Path, warn: Warn) -> CliResult<Vec<ListedPerson>> {
    let table = read_table(path).map_err(|error| {
        let error = CliError::usage("the list of people cannot be read").caused_by(&error)
            .advise("give a workbook or a CSV file with the columns `name` and `role`; `tally election import` writes one to fill in");
        ExpectedFileKind::People.wrong_kind_or(path, error)
    })?;
    table.warnings().for_each(|warning| warn(&warning));
    let mut people = Vec::new();
    for row in table.rows() {
        let line = row.line();
        let role = parse_role(row.text("role")).ok_or_else(|| {
            let why = format!("`{}` is not a role at headquarters", row.text("role"));
            line_error(line, &why)
                .advise("a role is operator, reviewer, supervisor, publisher or mailbox")
        })?;
        let number = Some(row.text("number")).filter(|number| !number.is_empty());
        let number = number.map(|number| {
            let is_valid = |it: &u32| (1..=MAX_CARD_NUMBER).contains(it);
            let error = || line_error(line, &format!("`{number}` is not a valid card number"));
            number.parse().ok().filter(is_valid).ok_or_else(error)
        });
        let name = whole_name(row);
        if name.is_empty() {
            return Err(line_error(line, "this person has no name"));
        }
        if let Some(fault) = names::card_name_fault(&name) {
            return Err(line_error(line, &fault));
        }
        people.push(ListedPerson {
            line,
            name,
            role,
            number: number.transpose()?,
        });
    }
    if people.is_empty() {
        return Err(CliError::usage("the list is empty"));
    }
    Ok(people)
}

/// Reads the table with the roles and some column of names. The error is that for the usual column.
fn read_table(path: &Path) -> Result<Table, TableError> {
    let read = |name: &str| Table::read(path, &[name, "role"]);
    read("name").or_else(|error| {
        let mut other_names = FULL_NAMES.into_iter().skip(1).chain(FIRST_NAMES);
        other_names.find_map(|name| read(name).ok()).ok_or(error)
    })
}

/// A column `Name` may have the whole name, the first or the last. Other columns add the part that it lacks.
fn whole_name(row: Row<'_>) -> String {
    let cell = |columns: &[&str]| {
        let mut cells = columns.iter().map(|column| row.text(column));
        row.on_one_line(cells.find(|cell| !cell.is_empty()).unwrap_or_default())
    };
    let first = cell(&FIRST_NAMES);
    let name = cell(&FULL_NAMES);
    let last = cell(&LAST_NAMES);
    let name_words = words(&name);
    let name_lacks = |part: &str| words(part).iter().any(|word| !name_words.contains(word));
    let parts = [
        (first.as_str(), name_words.len() < 2 && name_lacks(&first)),
        (name.as_str(), !name.is_empty()),
        (last.as_str(), name_lacks(&last)),
    ];
    let parts = parts.into_iter().filter(|(_, is_needed)| *is_needed);
    parts.map(|(part, _)| part).collect::<Vec<_>>().join(" ")
}

/// The error for a person who cannot get a card.
pub(crate) fn line_error(line: u64, why: &str) -> CliError {
    let what = format!("line {line} of the list cannot be used");
    CliError::usage(what).why(why)
}

fn parse_role(text: &str) -> Option<Role> {
    match text.trim().to_lowercase().as_str() {
        "operator" | "operators" | "operador" | "operadora" => Some(Role::Operator),
        "reviewer" | "reviewers" | "revisor" | "revisora" => Some(Role::Reviewer),
        "supervisor" | "supervisors" | "supervisora" => Some(Role::Supervisor),
        "publisher" | "publishers" | "publicador" | "publicadora" => Some(Role::Publisher),
        "mailbox" | "mail" | "buzón" => Some(Role::Mailbox),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_text(text: &str) -> CliResult<Vec<ListedPerson>> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("people.csv");
        std::fs::write(&file, text).unwrap();
        read_people(&file, |_| ())
    }

    #[test]
    fn a_list_is_read_as_spreadsheets_save_it() {
        for text in [
            "name,role\nAna Núñez,operator\nJo,Reviewer\n",
            "Name;Role;Number\r\nAna Núñez;OPERADORA;1\r\nJo;revisor;2\r\n",
            "People of the night\n\nrole\tname\noperator\tAna Núñez\nreviewer\tJo\n",
        ] {
            let people = read_text(text).unwrap();
            let names_and_roles: Vec<_> = people
                .iter()
                .map(|person| (person.name.as_str(), person.role))
                .collect();
            let expected = [("Ana Núñez", Role::Operator), ("Jo", Role::Reviewer)];
            assert_eq!(names_and_roles, expected, "{text}");
        }
    }

    #[test]
    fn people_joins_first_and_last_names() {
        for text in [
            "Name,Surname,Role\nAna,Ruiz,operator\n",
            "First Name,Last Name,Role\nAna,Ruiz,operator\n",
            "Name,First Name,Role\nRuiz,Ana,operator\n",
            "Full Name,Role\nAna Ruiz,operator\n",
            "Name,First,Last,Role\nAna Ruiz,Ana,Ruiz,operator\n",
        ] {
            assert_eq!(read_text(text).unwrap()[0].name, "Ana Ruiz", "{text}");
        }
    }

    #[test]
    fn list_refuses_an_unusable_row_with_its_line() {
        for (text, expected) in [
            ("name,role\nAna,chair\n", "line 2"),
            (
                "name,role,number\nAna,operator,4\nJo,operator,0\n",
                "line 3",
            ),
            ("name,role\n,operator\n", "line 2"),
            ("name,role\n", "empty"),
            ("name\nAna\n", "cannot be read"),
        ] {
            let failure = read_text(text).unwrap_err();
            assert!(failure.what.contains(expected), "{text}: {failure}");
        }
    }
}
