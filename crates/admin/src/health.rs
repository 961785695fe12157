//! Watches a night from outside, as chairs and readers meet it. It needs no key and no Prometheus, changes nothing, and
//! continues when every node is gone. It sees no votes and no names of people or precincts.
//!
//! ```text
//! monitor    asks the nodes (`members`), the addresses on the cards and for readers (`browser`), and the backups' folder
//! history    remembers the last hour, and when each node last answered
//! checks     the table of checks, from which each screen selects rows
//! diagnosis  turns one observation into `Health`: what each check has found, and the page's rows
//! verdict    the headline, and the problems with their runbooks
//! doctor     adds the checks that only `tally doctor` makes; `readiness` has its list before the night
//! text       `Health` for a terminal
//! page       `Health` as a web page
//! metrics    the verdict, and what Prometheus cannot learn from the nodes
//! server     serves the newest poll
//! download   fetches the pages from every machine behind an address; `scripts` compares them
//! totals     compares what the nodes publish
//! monitoring asks Prometheus and Alertmanager
//! ```

mod browser;
mod checks;
mod diagnosis;
mod doctor;
mod download;
mod history;
mod members;
mod metrics;
mod monitor;
pub mod monitoring;
mod observation;
mod page;
pub mod readiness;
pub mod scripts;
mod server;
mod site;
mod summary;
mod text;
pub mod totals;
mod verdict;
mod wording;

pub use checks::{CheckName, EARLY_REMEDY, Severity};
pub use doctor::{CheckLine, Checkup};
pub use download::{Download, FileResponse, download};
pub use monitor::{Monitor, Targets};
pub use observation::{CanaryState, Comparison, Comparisons};
pub use server::LatestHealth;
pub use site::WebSite;
pub use summary::Health;
pub use verdict::Verdict;
