//! Gives the people of a list their card numbers, and finds the cards that this ends.

use headquarters::{CardHolder, CardHolders};

use cluster_client::{CliError, CliResult};

use crate::people::{ListedPerson, MAX_CARD_NUMBER, line_error, role_name};

#[derive(Debug)]
pub struct NumberedPerson {
    pub person: ListedPerson,
    pub number: u32,
    pub replaced_holder: Option<CardHolder>,
}

impl NumberedPerson {
    /// Whether the number passes to a person of another name.
    pub fn is_taken_over(&self) -> bool {
        let holder = self.replaced_holder.as_ref();
        holder.is_some_and(|holder| !is_same_name(&holder.name, &self.person.name))
    }

    pub fn describe_replaced(&self) -> Option<String> {
        let CardHolder { name, role, .. } = self.replaced_holder.as_ref()?;
        let role = role_name(*role);
        let card = format!("card {} of {name} ({role})", self.number);
        Some(if self.is_taken_over() {
            format!("{card}; the number goes to {}", self.person.name)
        } else {
            card
        })
    }
}

/// Numbers the people. A number in the list counts first, then `first_number`. Otherwise a person who has a card keeps its
/// number, and a new name gets a number that was never used.
pub fn assign(
    people: Vec<ListedPerson>,
    first_number: Option<u32>,
    cards: &CardHolders,
) -> CliResult<Vec<NumberedPerson>> {
    let listed_numbers: Vec<u32> = people.iter().filter_map(|person| person.number).collect();
    let mut free_numbers =
        (cards.last_number.saturating_add(1)..).filter(|it| !listed_numbers.contains(it));
    let mut new_cards: Vec<NumberedPerson> = Vec::with_capacity(people.len());
    for (offset, person) in (0_u32..).zip(people) {
        let is_free = |number: u32| new_cards.iter().all(|other| other.number != number);
        let current_card = cards.holders.iter().find(|holder| {
            let number = holder.number.0;
            is_same_name(&holder.name, &person.name)
                && is_free(number)
                && !listed_numbers.contains(&number)
        });
        let number = person
            .number
            .or_else(|| first_number.map(|first_number| first_number.saturating_add(offset)))
            .or_else(|| current_card.map(|holder| holder.number.0))
            .or_else(|| free_numbers.next())
            .filter(|number| *number <= MAX_CARD_NUMBER);
        let Some(number) = number else {
            let why = format!("no card number up to {MAX_CARD_NUMBER} is left");
            return Err(line_error(person.line, &why));
        };
        if !is_free(number) {
            let why = format!("two people have the number {number}");
            return Err(line_error(person.line, &why));
        }
        let holder = cards.holders.iter().find(|it| it.number.0 == number);
        new_cards.push(NumberedPerson {
            person,
            number,
            replaced_holder: holder.cloned(),
        });
    }
    Ok(new_cards)
}

pub fn refuse_takeovers(new_cards: &[NumberedPerson]) -> CliResult<()> {
    let takeovers = new_cards.iter().filter(|card| card.is_taken_over());
    let takeovers = takeovers.filter_map(NumberedPerson::describe_replaced);
    let takeovers: Vec<String> = takeovers.collect();
    if takeovers.is_empty() {
        return Ok(());
    }
    let what = "this list would end other people's cards; no card was made";
    Err(CliError::usage(what).why_each(takeovers).advise(
        "leave out the numbers and --first, so that new names get new numbers; \
         or give --replace to end these cards",
    ))
}

fn is_same_name(one: &str, other: &str) -> bool {
    let words = one.split_whitespace().map(str::to_lowercase);
    words.eq(other.split_whitespace().map(str::to_lowercase))
}

#[cfg(test)]
mod tests {
    use headquarters::{PersonNumber, Role};

    use super::*;

    /// Ana has card 1 and Bo card 2. Number 3 was used by a person who is no longer known.
    fn assign_numbers(
        list: &[(&str, Option<u32>)],
        first_number: Option<u32>,
    ) -> CliResult<Vec<NumberedPerson>> {
        let holder = |number, name: &str| CardHolder {
            number: PersonNumber(number),
            name: name.to_owned(),
            role: Role::Supervisor,
        };
        let cards = CardHolders {
            holders: vec![holder(1, "Ana"), holder(2, "Bo")],
            last_number: 3,
        };
        let people = list
            .iter()
            .zip(2..)
            .map(|((name, number), line)| ListedPerson {
                line,
                name: (*name).to_owned(),
                role: Role::Operator,
                number: *number,
            });
        assign(people.collect(), first_number, &cards)
    }

    #[test]
    fn assign_gives_new_names_new_numbers() {
        let list = [("Cy", None), ("bo", None), ("Di", Some(4)), ("Bo", None)];
        let cards = assign_numbers(&list, None).unwrap();
        let numbers: Vec<u32> = cards.iter().map(|card| card.number).collect();
        assert_eq!(numbers, [5, 2, 4, 6]);
        let ended: Vec<String> = cards
            .iter()
            .filter_map(NumberedPerson::describe_replaced)
            .collect();
        assert_eq!(ended, ["card 2 of Bo (supervisor)"]);
        refuse_takeovers(&cards).unwrap();
    }

    #[test]
    fn refuse_takeovers_refuses_the_number_of_another_person() {
        for (number, first_number) in [(Some(1), None), (None, Some(1))] {
            let cards = assign_numbers(&[("Cy", number)], first_number).unwrap();
            let failure = refuse_takeovers(&cards).unwrap_err().why.concat();
            assert!(failure.contains("card 1 of Ana (supervisor)"), "{failure}");
        }
    }

    #[test]
    fn assign_refuses_one_number_for_two_people() {
        let failure = assign_numbers(&[("Cy", Some(4)), ("Di", Some(4))], None).unwrap_err();
        assert!(failure.what.contains("line 3"), "{failure}");
    }
}
