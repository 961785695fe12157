//! Judges the two addresses on the cards.

use super::{Effect, Findings};
use crate::health::{Badge, Row, State};
use crate::look::{AddressLook, Look, MachineLook, Outside};
use crate::words::span;

const RUNBOOK: &str = "TallyAddressUnreachable";

/// The limit of `TallyAddressCertificateExpiring`.
const CERTIFICATE_SECONDS: u64 = 7 * 86_400;

pub(super) fn judge(outside: &Outside, findings: &mut Findings) -> Vec<Row> {
    let rows = ["first", "second"].into_iter().zip(&outside.addresses);
    let rows = rows.map(|(which, address)| {
        let name = format!("Cards' {which} address");
        match address {
            Some(address) => row(name, which, address, findings),
            None => Badge::NOT_CHECKED.row(name, "none was given"),
        }
    });
    let rows = rows.collect();
    let given = || outside.addresses.iter().flatten();
    if given().count() > 0 && !given().any(AddressLook::opens) {
        findings.worsen(Effect::NoPage);
    }
    if let [Some(first), Some(second)] = &outside.addresses {
        let is_shared =
            |it: &&MachineLook| machines(second).any(|other| other.address == it.address);
        for shared in machines(first).filter(is_shared) {
            let says = format!(
                "both addresses of the cards lead to {}, so its failure would block both",
                named(shared)
            );
            findings.add(RUNBOOK, &says);
        }
    }
    rows
}

pub(super) fn certificates(look: &Look, findings: &mut Findings) {
    for address in look.outside.with_certificates() {
        for machine in machines(address) {
            let left = machine
                .certificate_ends
                .map(|it| it.saturating_sub(look.now));
            if let Some(left) = left.filter(|left| *left < CERTIFICATE_SECONDS) {
                let (site, machine, left) = (&address.site, named(machine), span(left));
                let says = format!("the certificate of {site} on {machine} expires in {left}");
                findings.add("TallyAddressCertificateExpiring", &says);
            }
        }
    }
}

fn row(name: String, which: &str, address: &AddressLook, findings: &mut Findings) -> Row {
    let subject = format!("the cards' {which} address, {},", address.site);
    if let Err(cause) = &address.machines {
        findings.worsen(Effect::SomeCannotOpen);
        findings.add(RUNBOOK, &format!("{subject} does not open: {cause}"));
        return State::Failed
            .badge("Fix the DNS")
            .row(name, "leads to no machine");
    }
    let (all, mut good) = (machines(address).count(), 0);
    for machine in machines(address) {
        let Some(fault) = &machine.fault else {
            good += 1;
            continue;
        };
        findings.worsen(Effect::SomeCannotOpen);
        findings.add(
            RUNBOOK,
            &format!("{subject} does not open on {}: {fault}", named(machine)),
        );
    }
    match good {
        0 => State::Failed
            .badge("Does not open")
            .row(name, "no machine serves the page"),
        1 if all == 1 => Badge::GOOD.row(name, "answers"),
        _ if good == all => Badge::GOOD.row(name, format!("{good} of {all} machines answer")),
        _ => State::Warning
            .badge("Partly down")
            .row(name, format!("answers on {good} of {all} machines")),
    }
}

fn machines(address: &AddressLook) -> impl Iterator<Item = &MachineLook> {
    address.machines.iter().flatten()
}

fn named(machine: &MachineLook) -> String {
    let address = machine.address.ip();
    let node = machine.node.as_ref();
    node.map_or_else(|| address.to_string(), |node| format!("{node} ({address})"))
}
