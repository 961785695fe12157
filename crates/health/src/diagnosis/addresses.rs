//! Judges the two addresses on the cards.

use super::{Diagnosis, Impact};
use crate::health::{Badge, Row, State};
use crate::snapshot::{AddressProbe, ExternalChecks, MachineProbe, Snapshot};
use crate::wording::duration_text;

const RUNBOOK: &str = "TallyAddressUnreachable";

/// The limit of `TallyAddressCertificateExpiring`.
const MIN_VALID_SECONDS: u64 = 7 * 86_400;

pub(super) fn diagnose(external: &ExternalChecks, diagnosis: &mut Diagnosis) -> Vec<Row> {
    let rows = ["first", "second"].into_iter().zip(&external.addresses);
    let rows = rows.map(|(position, address)| {
        let name = format!("Cards' {position} address");
        match address {
            Some(address) => row(name, position, address, diagnosis),
            None => Badge::NOT_CHECKED.row(name, "none was given"),
        }
    });
    let rows = rows.collect();
    let configured = || external.addresses.iter().flatten();
    if configured().count() > 0 && !configured().any(AddressProbe::serves_page) {
        diagnosis.raise_impact(Impact::NoPage);
    }
    if let [Some(first), Some(second)] = &external.addresses {
        let is_shared =
            |it: &&MachineProbe| machines(second).any(|other| other.address == it.address);
        for shared in machines(first).filter(is_shared) {
            let message = format!(
                "both addresses of the cards lead to {}, so its failure would block both",
                machine_name(shared)
            );
            diagnosis.add(RUNBOOK, &message);
        }
    }
    rows
}

pub(super) fn check_expiry(snapshot: &Snapshot, diagnosis: &mut Diagnosis) {
    for address in snapshot.external.watched_addresses() {
        for machine in machines(address) {
            let remaining = machine.expiry.map(|it| it.saturating_sub(snapshot.now));
            if let Some(remaining) = remaining.filter(|remaining| *remaining < MIN_VALID_SECONDS) {
                let (site, machine) = (&address.site, machine_name(machine));
                let remaining = duration_text(remaining);
                let message =
                    format!("the certificate of {site} on {machine} expires in {remaining}");
                diagnosis.add("TallyAddressCertificateExpiring", &message);
            }
        }
    }
}

fn row(name: String, position: &str, address: &AddressProbe, diagnosis: &mut Diagnosis) -> Row {
    let subject = format!("the cards' {position} address, {},", address.site);
    if let Err(cause) = &address.machines {
        diagnosis.raise_impact(Impact::SomeCannotOpen);
        diagnosis.add(RUNBOOK, &format!("{subject} does not open: {cause}"));
        return State::Failed
            .badge("Fix the DNS")
            .row(name, "leads to no machine");
    }
    let (total, mut up_count) = (machines(address).count(), 0);
    for machine in machines(address) {
        let Some(fault) = &machine.fault else {
            up_count += 1;
            continue;
        };
        diagnosis.raise_impact(Impact::SomeCannotOpen);
        let machine = machine_name(machine);
        let message = format!("{subject} does not open on {machine}: {fault}");
        diagnosis.add(RUNBOOK, &message);
    }
    match up_count {
        0 => State::Failed
            .badge("Does not open")
            .row(name, "no machine serves the page"),
        1 if total == 1 => Badge::GOOD.row(name, "answers"),
        _ if up_count == total => {
            Badge::GOOD.row(name, format!("{up_count} of {total} machines answer"))
        }
        _ => State::Warning
            .badge("Partly down")
            .row(name, format!("answers on {up_count} of {total} machines")),
    }
}

fn machines(address: &AddressProbe) -> impl Iterator<Item = &MachineProbe> {
    address.machines.iter().flatten()
}

fn machine_name(machine: &MachineProbe) -> String {
    let address = machine.address.ip();
    let node = machine.node.as_ref();
    node.map_or_else(|| address.to_string(), |node| format!("{node} ({address})"))
}
