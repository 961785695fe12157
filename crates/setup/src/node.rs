//! Sets up a node and the services beside it, on their own machine, below `/etc/tally`.

mod credentials;
mod etc_folder;
pub(crate) mod install;
mod renew;
mod service;

pub(crate) use self::credentials::per_node_file_names;
pub use self::etc_folder::EtcFolder;
pub use self::install::{NodeSettings, WitnessAddress, bracket_ipv6, start_service};
pub use self::renew::renew_certificates;
pub use self::service::ServiceSettings;
