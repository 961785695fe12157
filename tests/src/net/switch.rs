//! The thread that carries packets between the devices.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tun_rs::{AsyncDevice, SyncDevice};

use super::filter::Header;
use super::link::{Delivery, Links};

/// The most packets that wait on one link. Further packets are dropped, as in a router.
const QUEUE_CAPACITY: usize = 1_000;

/// Larger than any packet of the devices.
const BUFFER_BYTES: usize = 2_048;

/// The running switch. Dropping it stops the thread.
#[derive(Debug)]
pub(super) struct Switch {
    stop: CancellationToken,
    thread: Option<std::thread::JoinHandle<()>>,
}

struct Packet {
    bytes: Vec<u8>,
    due: Instant,
    rate: Option<u64>,
}

impl Switch {
    /// Starts the thread. `devices` has the test's device first, then the nodes' in the order of
    /// their ordinals.
    pub(super) fn start(
        devices: Vec<SyncDevice>,
        subnet: [u8; 3],
        links: Arc<Links>,
    ) -> anyhow::Result<Self> {
        let stop = CancellationToken::new();
        let stop_token = stop.clone();
        // The switch has its own thread, so that a busy test does not look like a slow network.
        let thread = std::thread::Builder::new()
            .name("switch".to_owned())
            .spawn(move || {
                let runtime = tokio::runtime::Builder::new_current_thread()
                    .enable_all()
                    .build();
                match runtime {
                    Ok(runtime) => runtime.block_on(carry(devices, subnet, links, stop_token)),
                    Err(error) => anstream::eprintln!("the switch cannot run: {error}"),
                }
            })
            .context("start the switch")?;
        Ok(Self {
            stop,
            thread: Some(thread),
        })
    }
}

impl Drop for Switch {
    fn drop(&mut self) {
        self.stop.cancel();
        if let Some(thread) = self.thread.take() {
            drop(thread.join());
        }
    }
}

async fn carry(
    devices: Vec<SyncDevice>,
    subnet: [u8; 3],
    links: Arc<Links>,
    stop: CancellationToken,
) {
    let opened: Result<Vec<_>, _> = devices.into_iter().map(AsyncDevice::new).collect();
    let devices = match opened {
        Ok(devices) => Arc::new(devices),
        Err(error) => {
            anstream::eprintln!("the switch cannot read its devices: {error}");
            return;
        }
    };
    let receivers = (0..devices.len()).map(|from| {
        let port = Port {
            from,
            devices: Arc::clone(&devices),
            subnet,
            links: Arc::clone(&links),
            queues: BTreeMap::new(),
        };
        port.run()
    });
    tokio::select! {
        _ended = futures::future::join_all(receivers) => {}
        () = stop.cancelled() => {}
    }
}

/// One device, and the links that start there.
struct Port {
    from: usize,
    devices: Arc<Vec<AsyncDevice>>,
    subnet: [u8; 3],
    links: Arc<Links>,
    queues: BTreeMap<usize, mpsc::Sender<Packet>>,
}

impl Port {
    async fn run(mut self) {
        let devices = Arc::clone(&self.devices);
        let Some(device) = devices.get(self.from) else {
            return;
        };
        let mut buffer = vec![0; BUFFER_BYTES];
        loop {
            match device.recv(&mut buffer).await {
                Ok(length) => self.forward(buffer.get(..length).unwrap_or_default()),
                // The device fails while its namespace is removed.
                Err(_gone) => tokio::time::sleep(Duration::from_millis(10)).await,
            }
        }
    }

    fn forward(&mut self, packet: &[u8]) {
        let Some(to) = self.destination(packet) else {
            return;
        };
        let party = |index: usize| u64::try_from(index).unwrap_or(u64::MAX);
        let header = Header::read(party(self.from), party(to), packet);
        let Delivery::Arrives {
            after,
            twice,
            in_order,
            rate,
        } = self.links.delivery(header)
        else {
            return;
        };
        let copies = if twice { 2 } else { 1 };
        for _copy in 0..copies {
            let packet = Packet {
                bytes: packet.to_vec(),
                due: Instant::now() + after,
                rate,
            };
            if in_order {
                // If the queue is full, the packet is dropped, as in a router.
                drop(self.queue(to).try_send(packet));
            } else {
                tokio::spawn(deliver(Arc::clone(&self.devices), to, packet));
            }
        }
    }

    /// The party that an IPv4 packet is addressed to. Host numbers start at 1.
    fn destination(&self, packet: &[u8]) -> Option<usize> {
        let address: [u8; 4] = packet.get(16..20)?.try_into().ok()?;
        let [a, b, c, host] = address;
        let is_in_subnet = packet.first()? >> 4 == 4 && [a, b, c] == self.subnet;
        let to = usize::from(host).checked_sub(1)?;
        (is_in_subnet && to < self.devices.len()).then_some(to)
    }

    /// The queue of the link to `to`. It keeps the order of the packets.
    fn queue(&mut self, to: usize) -> &mpsc::Sender<Packet> {
        self.queues.entry(to).or_insert_with(|| {
            let (sender, mut receiver) = mpsc::channel::<Packet>(QUEUE_CAPACITY);
            let devices = Arc::clone(&self.devices);
            tokio::spawn(async move {
                let mut free_at = Instant::now();
                while let Some(mut packet) = receiver.recv().await {
                    if let Some(rate) = packet.rate {
                        packet.due = packet.due.max(free_at);
                        free_at = packet.due + transmit_time(packet.bytes.len(), rate);
                    }
                    deliver(Arc::clone(&devices), to, packet).await;
                }
            });
            sender
        })
    }
}

/// Delivers a packet when it is due. If the device does not accept it, the packet is lost.
async fn deliver(devices: Arc<Vec<AsyncDevice>>, to: usize, packet: Packet) {
    if packet.due > Instant::now() {
        tokio::time::sleep_until(packet.due).await;
    }
    if let Some(device) = devices.get(to) {
        drop(device.send(&packet.bytes).await);
    }
}

fn transmit_time(bytes: usize, rate: u64) -> Duration {
    let micros = u64::try_from(bytes)
        .unwrap_or(u64::MAX)
        .saturating_mul(1_000_000);
    Duration::from_micros(micros.checked_div(rate).unwrap_or_default())
}
