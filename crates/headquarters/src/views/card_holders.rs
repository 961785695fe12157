//! Who has which card number. Registrars see this before they make new cards.

use ledger::{Fault, Tables};
use receipt::leaf::Role as KeyRole;
use serde::{Deserialize, Serialize};
use tlog::VerifierKey;

use crate::people::staff::FIRST_GUEST_NUMBER;
use crate::queries::Headquarters;
use crate::state::person::{PersonNumber, Role};

/// The card numbers in use.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CardHolders {
    /// The people on the registrars' lists.
    pub holders: Vec<CardHolder>,
    /// The highest number in use. It includes those that only the log still knows, after a deletion or a recovery.
    pub last_number: u32,
}

/// A person with a card.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CardHolder {
    /// The number on the card.
    pub number: PersonNumber,
    /// The name.
    pub name: String,
    /// The person's role.
    pub role: Role,
}

impl<T: Tables> Headquarters<'_, T> {
    pub fn card_holders(&self) -> Result<CardHolders, Fault> {
        let has_card = |number: &PersonNumber| number.0 < FIRST_GUEST_NUMBER;
        let people = self.people()?.into_iter();
        let holders: Vec<CardHolder> = people
            .filter(|person| has_card(&person.number))
            .map(|person| CardHolder {
                number: person.number,
                name: person.name,
                role: person.role,
            })
            .collect();
        let mut numbers: Vec<PersonNumber> = holders.iter().map(|it| it.number).collect();
        for role in [KeyRole::Operator, KeyRole::Reviewer, KeyRole::Publisher] {
            for key in self.rows.ledger().keys_of_role(role)? {
                let key = VerifierKey::parse_unchecked(&key).ok();
                numbers.extend(key.and_then(|key| PersonNumber::of_key(key.name())));
            }
        }
        let max_number = numbers.into_iter().filter(has_card).max();
        Ok(CardHolders {
            holders,
            last_number: max_number.map_or(0, |number| number.0),
        })
    }
}
