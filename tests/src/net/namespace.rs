//! Network namespaces and their devices, created with `ip` of iproute2.

use std::net::Ipv4Addr;
use std::process::Command;

use anyhow::{Context, ensure};
use tun_rs::{DeviceBuilder, SyncDevice};

use super::CLIENT;

/// Smaller than the limit of any link layer, so that packets are never fragmented.
const MTU: u16 = 1_400;

/// A namespace. Dropping it removes it with its device.
#[derive(Debug)]
pub(super) struct Namespace {
    name: String,
}

impl Namespace {
    /// Creates the namespace of a node, and moves its device into it.
    pub(super) fn make(network: &str, ordinal: u64, address: Ipv4Addr) -> anyhow::Result<Self> {
        let name = format!("tally-{network}-{ordinal}");
        ip(&["netns", "add", &name])?;
        let namespace = Self { name };
        let device = device_name(network, ordinal);
        let address = format!("{address}/24");
        ip(&["link", "set", &device, "netns", &namespace.name])?;
        let ip_in_namespace =
            |words: &[&str]| ip(&[&["-n", namespace.name.as_str()], words].concat());
        ip_in_namespace(&["link", "set", "lo", "up"])?;
        ip_in_namespace(&["addr", "add", &address, "dev", &device])?;
        ip_in_namespace(&["link", "set", &device, "up"])?;
        Ok(namespace)
    }

    /// The words to put before a command so that it runs in this namespace. `ip` executes the
    /// command, so its process id is the command's.
    pub(super) fn command_prefix(&self) -> Vec<String> {
        ["ip", "netns", "exec", &self.name]
            .map(str::to_owned)
            .into()
    }
}

impl Drop for Namespace {
    fn drop(&mut self) {
        if let Err(error) = ip(&["netns", "del", &self.name]) {
            anstream::eprintln!("the namespace `{}` stays: {error:#}", self.name);
        }
    }
}

/// Creates the device of a party. At first it is in this process's namespace.
pub(super) fn create_device(network: &str, party: u64) -> anyhow::Result<SyncDevice> {
    DeviceBuilder::new()
        .name(device_name(network, party))
        .mtu(MTU)
        .enable(false)
        .build_sync()
        .context("open a TUN device")
}

/// Sets the address of the test's own device.
pub(super) fn set_client_address(network: &str, address: Ipv4Addr) -> anyhow::Result<()> {
    let device = device_name(network, CLIENT);
    ip(&["addr", "add", &format!("{address}/24"), "dev", &device])?;
    ip(&["link", "set", &device, "up"])
}

/// The name of a party's device. The kernel allows at most 15 bytes.
fn device_name(network: &str, party: u64) -> String {
    format!("tally{network}.{party}")
}

/// Runs `ip` with these arguments.
pub(super) fn ip(words: &[&str]) -> anyhow::Result<()> {
    let output = Command::new("ip")
        .args(words)
        .output()
        .context("run `ip`")?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "`ip {}`: {}",
        words.join(" "),
        errors.trim()
    );
    Ok(())
}
