//! Watches a night from outside, as chairs and readers meet it. It needs no key and no Prometheus, changes nothing, and
//! continues when every node is gone. It sees no votes and no names of people or precincts.
//!
//! ```text
//! monitor    asks the nodes (`members`), the addresses on the cards and for readers (`browser`), and the backups' folder
//! history    remembers the last hour, and when each node last answered
//! diagnosis  turns one observation into `Health`: the verdict, and rows
//! verdict    the headline, and the problems with their runbooks
//! text       `Health` for a terminal
//! page       `Health` as a web page
//! metrics    the verdict, and what Prometheus cannot learn from the nodes
//! server     serves the newest poll
//! download   fetches the pages from every machine behind an address
//! ```

mod browser;
mod diagnosis;
mod download;
mod history;
mod members;
mod metrics;
mod monitor;
mod observation;
mod page;
mod server;
mod site;
mod summary;
mod text;
mod verdict;
mod wording;

pub use browser::check_results;
pub use download::{Download, FileResponse, download};
pub use monitor::{Monitor, Targets};
pub use observation::{CanaryState, Comparison, Comparisons};
pub use server::LatestHealth;
pub use site::WebSite;
pub use summary::Health;
pub use verdict::Verdict;
