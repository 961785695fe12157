//! The people whom headquarters needs for a night of this size, as a list for `tally headquarters cards`.

use headquarters::hotline::Staffing;

/// The list. Its rows have placeholders, which people replace by names.
pub fn staff_template(precincts: usize) -> String {
    let staffing = Staffing::for_precincts(precincts);
    let people = [
        ("Supervisor", staffing.supervisors),
        ("Operator", staffing.operators),
        ("Reviewer", staffing.reviewers),
        ("Publisher", staffing.publishers),
        ("Mailbox", 1),
    ];
    let rows = people.into_iter().flat_map(|(name, count)| {
        let role = name.to_lowercase();
        (1..=count).map(move |number| format!("{name} {number},{role}\n"))
    });
    format!("name,role\n{}", rows.collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_larger_night_has_more_people() {
        let small = "name,role\nSupervisor 1,supervisor\nOperator 1,operator\nOperator 2,operator\n\
                     Reviewer 1,reviewer\nReviewer 2,reviewer\nPublisher 1,publisher\nPublisher 2,publisher\nMailbox 1,mailbox\n";
        assert_eq!(staff_template(12), small);
        let large = staff_template(1_765);
        let count = |role: &str| large.lines().filter(|line| line.ends_with(role)).count();
        let people = ["supervisor", "operator", "reviewer", "publisher", "mailbox"].map(count);
        assert_eq!(people, [4, 47, 18, 2, 1]);
    }
}
