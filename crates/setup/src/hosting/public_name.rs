//! Checks the address for the public. Its faults stop nothing, because chairs do not need it.

use admin::health;
use admin::health::{FileResponse, WebSite};

use super::dns::{DnsName, public_name_faults};
use super::inspection::Inspection;
use crate::deployment::host_of;

/// Nodes and caches both serve it, also under an embargo.
const TOTALS_PATH: &str = "/v1/page/totals";

const CA_REFUSAL_SCRIPT: &str = "sed -n 's/^The authority says: //p' /var/log/tally-prepare.log";

impl Inspection {
    /// The faults, or a sentence that says where the address works.
    pub async fn check_public_name(&self, readers: Option<&str>) -> Vec<String> {
        let address = readers.unwrap_or_default();
        let (Some(host), Ok(site)) = (host_of(address), address.parse::<WebSite>()) else {
            let advice = "The public has no address that survives the loss of a machine. Add one with --readers URL.";
            return vec![advice.to_owned()];
        };
        let mut faults = public_name_faults(&DnsName::resolve(&host), &self.page_servers());
        // Like a browser, this trusts only public authorities.
        let paths = [TOTALS_PATH.to_owned()];
        let machines = health::download(&site, &[], &paths)
            .await
            .unwrap_or_default();
        for (machine, download) in &machines {
            let reason = match download.as_ref().map(|it| it.get(TOTALS_PATH)) {
                Ok(Some(FileResponse::File(_))) => continue,
                Ok(_) => "it has no results",
                Err(reason) => reason,
            };
            let mut fault = format!("{address} does not open at {} ({reason})", machine.ip());
            let mut servers = self.servers.iter();
            let server = servers.find(|it| it.name.addresses().any(|it| it == machine.ip()));
            let refusal = server.and_then(|it| it.ssh()?.run(CA_REFUSAL_SCRIPT).ok());
            if let Some(refusal) = refusal.filter(|it| !it.is_empty()) {
                fault.extend([
                    "; its certificate for this name was refused: ",
                    String::from_utf8_lossy(&refusal).trim(),
                ]);
            }
            faults.push(fault);
        }
        if faults.is_empty() && !machines.is_empty() {
            let count = caucus::counted(machines.len().try_into().unwrap_or(u64::MAX), "machine");
            return vec![format!(
                "{address} opens on {count}. Give this address to the press and the public."
            )];
        }
        faults.iter().map(|it| format!("✗ {it}")).collect()
    }
}
