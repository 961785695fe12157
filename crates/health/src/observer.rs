//! Takes one look after the other.

use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant, UNIX_EPOCH};

use client_core::clock::{Clock as _, SystemClock};
use client_core::connection::{Error, NodeAddress};
use futures::future::OptionFuture;
use tokio::sync::watch;

use crate::health::Health;
use crate::history::History;
use crate::look::{Backup, Comparisons, Look, Outside, TestReports};
use crate::members::Members;
use crate::server::Newest;
use crate::site::Site;
use crate::web::Web;
use crate::{judge, metrics};

/// The pause between two visits of the addresses. Each costs the machines new connections.
const VISITS: Duration = Duration::from_secs(4);

/// What to watch. Parts that are `None` are shown as not checked.
#[derive(Debug, Clone)]
pub struct Targets {
    /// At least one node. The others are found through it.
    pub nodes: Vec<NodeAddress>,
    /// The authority of the nodes' certificates, in PEM.
    pub authority: Vec<u8>,
    /// The first and the second address on the cards.
    pub addresses: [Option<Site>; 2],
    /// The address for readers of the results.
    pub readers: Option<Site>,
    /// The folder of the backups.
    pub backups: Option<PathBuf>,
}

/// Watches one cluster.
#[derive(Debug)]
pub struct Observer {
    targets: Targets,
    members: Members,
    web: Web,
    outside: Option<(Instant, Outside)>,
    history: History,
    newest: Newest,
    comparisons: watch::Sender<Comparisons>,
}

impl Observer {
    /// Sends nothing yet. It must be called within a tokio runtime.
    pub fn new(targets: Targets) -> Result<Self, Error> {
        Ok(Self {
            members: Members::new(targets.nodes.clone(), targets.authority.clone())?,
            web: Web::new(&targets.authority),
            targets,
            outside: None,
            history: History::default(),
            newest: Newest::default(),
            comparisons: watch::Sender::default(),
        })
    }

    /// The result of its last look, from now on.
    pub fn newest(&self) -> Newest {
        self.newest.clone()
    }

    /// Where the caller puts the results of its own checks. Each look shows the newest ones.
    pub fn comparisons(&self) -> watch::Sender<Comparisons> {
        self.comparisons.clone()
    }

    /// Looks every two seconds until it is dropped. `canary` gives the state of this process's own test reports.
    pub async fn watch(mut self, canary: impl Fn() -> Option<TestReports>) -> Infallible {
        loop {
            self.look(canary()).await;
            tokio::time::sleep(Duration::from_secs(2)).await;
        }
    }

    /// Asks all targets at once. That takes some seconds if one does not answer.
    pub async fn look(&mut self, canary: Option<TestReports>) -> Arc<Health> {
        let is_due = self
            .outside
            .as_ref()
            .is_none_or(|(at, _)| at.elapsed() >= VISITS);
        let visiting = is_due.then(|| Box::pin(visit(&self.web, &self.targets)));
        let asking = Box::pin(self.members.ask());
        let ((view, nodes), visited) = futures::join!(asking, OptionFuture::from(visiting));
        if let Some(outside) = visited {
            self.outside = Some((Instant::now(), outside));
        }
        if view
            .seen()
            .any(|it| it.says.tree_size > 0 && !it.says.rehearsal)
        {
            self.web.trust_only_as_phones();
        }
        let look = Look {
            now: SystemClock::start().unix().get(),
            view,
            nodes,
            outside: self.outside.clone().map(|(_, it)| it).unwrap_or_default(),
            canary,
            comparisons: self.comparisons.borrow().clone(),
        };
        self.history.add(&look);
        let health = judge::health(&look, &self.history);
        self.newest.replace(health, metrics::encode(&look))
    }
}

async fn visit(web: &Web, targets: &Targets) -> Outside {
    let [first, second] = &targets.addresses;
    let open = |site| OptionFuture::from(Option::as_ref(site).map(|it| web.try_address(it)));
    let results = OptionFuture::from(targets.readers.as_ref().map(|it| web.results_age(it)));
    let certificates =
        OptionFuture::from(targets.readers.as_ref().map(|it| web.certificates_at(it)));
    let (first, second, results, readers_certificates) =
        futures::join!(open(first), open(second), results, certificates);
    Outside {
        addresses: [first, second],
        readers: targets.readers.iter().map(Site::to_string).collect(),
        readers_certificates,
        results,
        backup: targets.backups.as_deref().map(newest_backup),
    }
}

fn newest_backup(folder: &Path) -> Backup {
    let Ok(entries) = std::fs::read_dir(folder) else {
        return Backup::Unreadable;
    };
    let backups = entries
        .flatten()
        .filter(|it| it.path().extension() == Some("tar".as_ref()));
    let saved = backups.filter_map(|it| it.metadata().ok()?.modified().ok());
    let saved = saved.filter_map(|time| time.duration_since(UNIX_EPOCH).ok());
    let now = SystemClock::start().unix().get();
    let ages = saved.map(|time| now.abs_diff(time.as_secs()));
    ages.min().map_or(Backup::Missing, Backup::AgeSeconds)
}
