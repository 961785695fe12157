//! Ports on the loopback address that stay free while other tests run.
//!
//! A port that the kernel chooses can go to another test's listener or connection while its node is down. So ports come
//! from below the kernel's range, in blocks. A process reserves a block until it ends, by binding the UDP port with the
//! block's first number.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

/// Linux chooses ports from 32768, and Tally's own defaults are below 10000.
const FIRST_PORT: u16 = 12_000;
const BLOCK_COUNT: u16 = 600;
const BLOCK_SIZE: u16 = 32;

static RESERVED: Mutex<ReservedPorts> = Mutex::new(ReservedPorts {
    locks: Vec::new(),
    unused: 0..0,
});

/// The blocks of this process.
struct ReservedPorts {
    locks: Vec<UdpSocket>,
    /// The rest of the newest block.
    unused: Range<u16>,
}

/// Reserves `count` different free ports for this process.
pub fn reserve(count: usize) -> io::Result<Vec<SocketAddr>> {
    let mut reserved = RESERVED.lock().unwrap_or_else(PoisonError::into_inner);
    (0..count).map(|_| reserved.next_free()).collect()
}

/// Reserves 32 free ports in a row for this process, and returns the first.
pub fn reserve_range() -> io::Result<u16> {
    let mut reserved = RESERVED.lock().unwrap_or_else(PoisonError::into_inner);
    loop {
        reserved.reserve_block()?;
        let block = std::mem::take(&mut reserved.unused);
        if block
            .clone()
            .all(|port| TcpListener::bind(loopback(port)).is_ok())
        {
            return Ok(block.start);
        }
    }
}

impl ReservedPorts {
    fn next_free(&mut self) -> io::Result<SocketAddr> {
        loop {
            let mut addresses = self.unused.by_ref().map(loopback);
            if let Some(address) = addresses.find(|address| TcpListener::bind(address).is_ok()) {
                return Ok(address);
            }
            self.reserve_block()?;
        }
    }

    /// Each process starts at another block, because nodes of `demo --keep` outlive their reservation.
    fn reserve_block(&mut self) -> io::Result<()> {
        let start = u16::try_from(std::process::id() % u32::from(BLOCK_COUNT)).unwrap_or_default();
        let mut block_starts =
            (0..BLOCK_COUNT).map(|n| FIRST_PORT + (start + n) % BLOCK_COUNT * BLOCK_SIZE);
        let (lock, first) = block_starts
            .find_map(|first| Some((UdpSocket::bind(loopback(first)).ok()?, first)))
            .ok_or_else(|| io::Error::other("no block of ports is free"))?;
        self.locks.push(lock);
        self.unused = first..first + BLOCK_SIZE;
        Ok(())
    }
}

fn loopback(port: u16) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, port).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn next_free_gives_two_reservations_no_common_port() {
        let mut reservations = [(); 2].map(|()| ReservedPorts {
            locks: Vec::new(),
            unused: 0..0,
        });
        let mut used_ports = std::collections::BTreeSet::new();
        for _ in 0..3 * BLOCK_SIZE {
            for reserved in &mut reservations {
                assert!(used_ports.insert(reserved.next_free().unwrap()));
            }
        }
    }
}
