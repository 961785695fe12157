//! Judges the two addresses on the cards.

use assets::runbooks::limits;

use super::Diagnosis;
use crate::health::checks::{self, Impact};
use crate::health::observation::{MachineProbe, Observation, SiteProbe};
use crate::health::summary::{Badge, Row, State};
use crate::health::wording::duration_text;
use crate::members::View;

pub(super) fn diagnose(observation: &Observation, diagnosis: &mut Diagnosis) -> Vec<Row> {
    let Observation { external, view, .. } = observation;
    let rows = ["first", "second"].into_iter().zip(&external.card_sites);
    let rows = rows.map(|(position, site_probe)| {
        let name = format!("Cards' {position} address");
        match site_probe {
            Some(site_probe) => row(name, position, site_probe, view, diagnosis),
            None => Badge::NOT_CHECKED.row(name, "none was given"),
        }
    });
    let rows = rows.collect();
    let card_sites = || external.card_sites.iter().flatten();
    let serves_page = card_sites().flat_map(machines).any(|it| it.fault.is_none());
    if card_sites().count() > 0 && !serves_page {
        diagnosis.raise_impact(Impact::NoPage);
    }
    if let [Some(first), Some(second)] = &external.card_sites {
        let is_shared =
            |it: &&MachineProbe| machines(second).any(|other| other.address == it.address);
        for shared_machine in machines(first).filter(is_shared) {
            let message = format!(
                "both addresses of the cards lead to {}, so its failure would block both",
                machine_name(shared_machine, shared_machine.node.as_deref())
            );
            diagnosis.add(checks::SHARED_MACHINE, message);
        }
    }
    rows
}

pub(super) fn check_expiry(observation: &Observation, diagnosis: &mut Diagnosis) {
    for site_probe in observation.external.card_and_results_sites() {
        for machine in machines(site_probe) {
            let expiry = machine.certificate_expiry;
            let remaining = expiry.map(|it| it.saturating_sub(observation.now));
            if let Some(remaining @ ..limits::MIN_VALIDITY_SECONDS) = remaining {
                let site = &site_probe.site;
                let machine = machine_name(machine, machine.node.as_deref());
                let remaining = duration_text(remaining);
                let message =
                    format!("the certificate of {site} on {machine} expires in {remaining}");
                diagnosis.add(checks::PAGE_CERTIFICATE_ENDS, message);
            }
        }
    }
}

fn row(
    name: String,
    position: &str,
    site_probe: &SiteProbe,
    view: &View,
    diagnosis: &mut Diagnosis,
) -> Row {
    let subject = format!("the cards' {position} address, {},", site_probe.site);
    if let Err(cause) = &site_probe.machines {
        let message = format!("{subject} does not open: {cause}");
        diagnosis.add(checks::PAGE_DOWN, message);
        return State::Failed
            .badge("Fix the DNS")
            .row(name, "leads to no machine");
    }
    let total = machines(site_probe).count();
    let mut up = 0;
    for machine in machines(site_probe) {
        let Some(fault) = &machine.fault else {
            up += 1;
            continue;
        };
        // A proxy can fail while the node that has last answered through it works.
        let node = machine.node.as_deref().filter(|id| view.node(id).is_err());
        let machine = machine_name(machine, node);
        let message = format!("{subject} does not open on {machine}: {fault}");
        diagnosis.add(checks::PAGE_DOWN, message);
    }
    match up {
        0 => State::Failed
            .badge("Does not open")
            .row(name, "no machine serves the page"),
        1 if total == 1 => Badge::GOOD.row(name, "answers"),
        _ if up == total => Badge::GOOD.row(name, format!("{up} of {total} machines answer")),
        _ => State::Warning
            .badge("Partly down")
            .row(name, format!("answers on {up} of {total} machines")),
    }
}

fn machines(site_probe: &SiteProbe) -> impl Iterator<Item = &MachineProbe> {
    site_probe.machines.iter().flatten()
}

fn machine_name(machine: &MachineProbe, node: Option<&str>) -> String {
    let ip = machine.address.ip();
    node.map_or_else(|| ip.to_string(), |node| format!("{node} ({ip})"))
}
