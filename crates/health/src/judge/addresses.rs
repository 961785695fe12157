//! Judges the two addresses on the cards.

use super::{Findings, Impact};
use crate::health::{Badge, Row, State};
use crate::snapshot::{AddressProbe, ExternalChecks, MachineProbe, Snapshot};
use crate::wording::duration_text;

const RUNBOOK: &str = "TallyAddressUnreachable";

/// The limit of `TallyAddressCertificateExpiring`.
const MIN_CERTIFICATE_SECONDS: u64 = 7 * 86_400;

pub(super) fn judge(external: &ExternalChecks, findings: &mut Findings) -> Vec<Row> {
    let rows = ["first", "second"].into_iter().zip(&external.addresses);
    let rows = rows.map(|(ordinal, address)| {
        let name = format!("Cards' {ordinal} address");
        match address {
            Some(address) => row(name, ordinal, address, findings),
            None => Badge::NOT_CHECKED.row(name, "none was given"),
        }
    });
    let rows = rows.collect();
    let configured = || external.addresses.iter().flatten();
    if configured().count() > 0 && !configured().any(AddressProbe::opens) {
        findings.worsen(Impact::NoPage);
    }
    if let [Some(first), Some(second)] = &external.addresses {
        let is_shared =
            |it: &&MachineProbe| machines(second).any(|other| other.address == it.address);
        for shared in machines(first).filter(is_shared) {
            let message = format!(
                "both addresses of the cards lead to {}, so its failure would block both",
                machine_name(shared)
            );
            findings.add(RUNBOOK, &message);
        }
    }
    rows
}

pub(super) fn certificates(snapshot: &Snapshot, findings: &mut Findings) {
    for address in snapshot.external.with_certificates() {
        for machine in machines(address) {
            let remaining = machine
                .certificate_expiry
                .map(|it| it.saturating_sub(snapshot.now));
            if let Some(remaining) =
                remaining.filter(|remaining| *remaining < MIN_CERTIFICATE_SECONDS)
            {
                let (site, machine, remaining) = (
                    &address.site,
                    machine_name(machine),
                    duration_text(remaining),
                );
                let message =
                    format!("the certificate of {site} on {machine} expires in {remaining}");
                findings.add("TallyAddressCertificateExpiring", &message);
            }
        }
    }
}

fn row(name: String, ordinal: &str, address: &AddressProbe, findings: &mut Findings) -> Row {
    let subject = format!("the cards' {ordinal} address, {},", address.site);
    if let Err(cause) = &address.machines {
        findings.worsen(Impact::SomeCannotOpen);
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
        findings.worsen(Impact::SomeCannotOpen);
        findings.add(
            RUNBOOK,
            &format!(
                "{subject} does not open on {}: {fault}",
                machine_name(machine)
            ),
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

fn machines(address: &AddressProbe) -> impl Iterator<Item = &MachineProbe> {
    address.machines.iter().flatten()
}

fn machine_name(machine: &MachineProbe) -> String {
    let address = machine.address.ip();
    let node = machine.node.as_ref();
    node.map_or_else(|| address.to_string(), |node| format!("{node} ({address})"))
}
