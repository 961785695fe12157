//! Which signing keys wait for two registrars, according to a majority of the nodes. A single node could
//! name keys of its own, or give a person another name or role.

use headquarters::Offer;

/// Sorts the offers of the nodes, one list for each node. Returns first the offers that at least
/// `majority` nodes make alike, then the rest, with the number of nodes that make them. A node counts
/// once, however often it names a key.
pub fn split_by_majority(
    node_offers: &[Vec<Offer>],
    majority: usize,
) -> (Vec<Offer>, Vec<(Offer, usize)>) {
    let mut visited_offers: Vec<&Offer> = Vec::new();
    let mut agreed_offers = Vec::new();
    let mut minority_offers = Vec::new();
    for offer in node_offers.iter().flatten() {
        if visited_offers.contains(&offer) {
            continue;
        }
        visited_offers.push(offer);
        let node_count = node_offers.iter().filter(|it| it.contains(offer)).count();
        if node_count >= majority {
            agreed_offers.push(offer.clone());
        } else {
            minority_offers.push((offer.clone(), node_count));
        }
    }
    (agreed_offers, minority_offers)
}

#[cfg(test)]
mod tests {
    use headquarters::{PersonNumber, Role};

    use super::*;

    fn offer(name: &str, role: Role, vkey: &str) -> Offer {
        Offer {
            number: PersonNumber(7),
            name: name.to_owned(),
            role,
            vkey: vkey.to_owned(),
            admission: None,
            card: None,
            vouched: None,
        }
    }

    #[test]
    fn one_node_that_lies_about_a_name_a_role_or_a_key_is_not_believed() {
        let truth = offer("Ana", Role::Operator, "k1");
        for false_offer in [
            offer("Eve", Role::Operator, "k1"),
            offer("Ana", Role::Reviewer, "k1"),
            offer("Ana", Role::Operator, "k2"),
        ] {
            let false_offers = vec![
                false_offer.clone(),
                false_offer.clone(),
                false_offer.clone(),
            ];
            let node_offers = [vec![truth.clone()], false_offers, vec![truth.clone()]];
            assert_eq!(
                split_by_majority(&node_offers, 2),
                (vec![truth.clone()], vec![(false_offer, 1)])
            );
        }
    }
}
