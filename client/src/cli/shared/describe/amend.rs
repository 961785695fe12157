//! Describes an amendment of the authority before it is signed.

use caucus::{AppliedEdit, Edit, EditSubject};
use receipt::Election;
use receipt::leaf::Amend;

/// Each edit with the text that it replaces.
pub(super) fn amendment_lines(amend: &Amend, election: &Election) -> Vec<String> {
    let latest = election.latest();
    let (mut rules, mut roster) = (latest.rules().clone(), latest.roster().clone());
    let mut lines = vec!["Amend the election; the results page lists every change".to_owned()];
    for edit in &amend.edits {
        let result = edit.apply(&mut rules, &mut roster, &[]);
        let before = result.ok().and_then(|result| result.before);
        let edit = edit.clone();
        lines.push(format!("  {}", AppliedEdit { edit, before }.words(&rules)));
    }
    let consequences = amend.edits.iter().filter_map(consequence);
    lines.extend(consequences.map(str::to_owned));
    lines.dedup();
    lines
}

fn consequence(edit: &Edit) -> Option<&'static str> {
    match edit.subject() {
        EditSubject::NewGroup(_) => {
            Some("  Reports that lack a new candidate come under review. Tell the chairs.")
        }
        EditSubject::Telephone => {
            Some("  Printed cards and guides do not have this number. Tell the chairs.")
        }
        EditSubject::County(_)
        | EditSubject::Group(_)
        | EditSubject::Title
        | EditSubject::Unit(_) => None,
    }
}
