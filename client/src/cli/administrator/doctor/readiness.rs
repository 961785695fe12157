//! `tally doctor --readiness`: its flags, and the list with its exit code.

use std::path::PathBuf;

use admin::health::monitoring::{ApiClient, parse_url};
use admin::health::readiness::{AlertCheck, ReadinessCheck};
use admin::members::View;
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use headquarters::readiness::{Readiness, Verdict};
use reqwest::Url;

use super::Doctor;
use super::checklist::Checklist;
use crate::cli::administrator::verdict::{health_exit, with_local_paths};
use crate::cli::shared::{CliResult, Exit, Output, Passphrases, file_io};

/// The flags of the checklist.
#[derive(Debug, Args)]
#[command(next_help_heading = "Before the night")]
pub(super) struct ReadinessFlags {
    /// List what is proven for the night, what is missing and what is not checked, with one verdict.
    #[arg(long)]
    pub(super) readiness: bool,
    /// The folder of the backups. The newest is verified and compared with the cluster's log.
    #[arg(long, value_name = "DIR", requires = "readiness")]
    backups: Option<PathBuf>,
    /// An administrator's key. It signs the findings, and supervisors see them at /desk for a day.
    #[arg(long, value_name = "FILE", requires = "readiness")]
    key: Option<PathBuf>,
    /// The address of Prometheus, to check alerts and the backup service.
    #[arg(long, value_name = "URL", value_parser = parse_url, requires = "readiness")]
    prometheus: Option<Url>,
    /// The address of Alertmanager [default: the one that Prometheus uses].
    #[arg(long, value_name = "URL", value_parser = parse_url, requires = "prometheus")]
    alertmanager: Option<Url>,
    /// Page the person on call with a test alert that has a code.
    #[arg(long, requires = "prometheus", conflicts_with = "alert_codes")]
    test_alert: bool,
    /// The code that the person on call got within the last day. It proves that alerts arrive. You may repeat it.
    #[arg(long = "alert-code", value_name = "CODE", requires = "prometheus")]
    alert_codes: Vec<u32>,
    /// A name for this Prometheus, if several send alerts. Its test alert then has a code of its own.
    #[arg(long, value_name = "NAME", requires = "prometheus")]
    alert_sender: Option<String>,
    #[command(flatten)]
    passphrases: Passphrases,
}

impl Doctor {
    /// The list that `--readiness` prints, after the nodes' answers on which it rests.
    pub(crate) async fn readiness(&self, output: Output) -> CliResult<(View, Readiness)> {
        let flags = &self.readiness_flags;
        let (view, checkup) = self.run_checks(output).await?;
        let open = |file: &PathBuf| flags.passphrases.open_signer(output, file);
        let prometheus = flags.prometheus.clone().map(ApiClient::prometheus);
        let check = ReadinessCheck {
            connections: &self.network.connect()?,
            ca_pem: &file_io::read(self.network.ca_file()?)?,
            election: self.network.election.0,
            page_hosts: &self.pages,
            backups: flags.backups.as_deref(),
            alerts: prometheus.transpose()?.map(|prometheus| AlertCheck {
                prometheus,
                alertmanager: flags.alertmanager.clone(),
                sends_test: flags.test_alert,
                read_back_codes: flags.alert_codes.clone(),
                sender: flags.alert_sender.clone(),
            }),
            admin_key: flags.key.as_ref().map(open).transpose()?,
        };
        let mut list = Box::pin(check.run(output, &view, &checkup)).await?;
        for remedy in list.checks.iter_mut().filter_map(|it| it.remedy.as_mut()) {
            *remedy = with_local_paths(remedy);
        }
        Ok((view, list))
    }
}

pub(super) fn show(output: Output, list: &Readiness, view: &View) -> CliResult {
    let node = view.responding().max_by_key(|node| node.status.tree_size);
    let checklist = Checklist {
        election: node.map(|node| node.status.election.as_str()),
        rehearsal: node.map(|node| node.status.rehearsal),
        readiness: list,
    };
    let now = SystemClock::start().unix().get();
    output.print_result("tally.readiness/v1", &checklist, || checklist.text(now))?;
    Ok(match list.verdict {
        Verdict::Ready => Exit::Done,
        Verdict::NotProven => Exit::CannotVerify,
        Verdict::NotReady => health_exit(false, view),
    })
}
