//! Tests of the package on Debian machines that really boot, with systemd and their own network.
//!
//! To add a check, write a few lines in a test that has booted a machine: `machine.run("systemctl status
//! tally-node@n1")`.

#[cfg(test)]
mod drill;
#[cfg(test)]
mod guide;
#[cfg(test)]
mod internet;
#[cfg(test)]
mod machine;
#[cfg(test)]
mod package;
#[cfg(test)]
mod party;
#[cfg(test)]
mod proxy;
#[cfg(test)]
mod public_name;
#[cfg(test)]
mod recovery;
#[cfg(test)]
#[path = "../cluster/released_node.rs"]
mod released_node;
#[cfg(test)]
mod services;
#[cfg(test)]
mod setup;
#[cfg(test)]
mod straw_poll;
#[cfg(test)]
mod unit;

/// The project's root folder.
#[cfg(test)]
fn root() -> &'static std::path::Path {
    std::path::Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
}
