//! Loses the large messages of consensus to and from a node, like a tunnel that drops full packets.
//! Heartbeats and votes still arrive.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use futures::stream::{BoxStream, StreamExt};
use prost::Message;

use crate::host_state::HostState;
use crate::stage::SimulationStage;

/// The largest message that arrives, in bytes. Every report is larger.
const LARGEST: usize = 400;

/// The loss on one node's calls to a peer.
#[derive(Clone)]
pub struct LargeMessageLoss {
    /// The host of the calling node.
    pub host: HostState,
    /// Knows which nodes lose large messages.
    pub stage: Arc<SimulationStage>,
    /// The called node.
    pub peer: u64,
}

impl LargeMessageLoss {
    /// Returns the message at once, or never if it is lost.
    pub async fn deliver_or_hang<M: Message>(&self, message: M) -> M {
        let is_lossy = {
            let nodes = self.stage.large_loss_nodes.lock().unwrap();
            nodes.contains(&self.host.ordinal) || nodes.contains(&self.peer)
        };
        if is_lossy && message.encoded_len() > LARGEST {
            self.host.lost_large_messages.fetch_add(1, Relaxed);
            std::future::pending::<()>().await;
        }
        message
    }

    /// The messages before the first lost one. As with TCP, later ones wait behind it.
    pub fn until_first_loss<M: Message + 'static>(
        &self,
        messages: BoxStream<'static, M>,
    ) -> BoxStream<'static, M> {
        let loss = self.clone();
        let delayed_messages = messages.then(move |message| {
            let loss = loss.clone();
            async move { loss.deliver_or_hang(message).await }
        });
        delayed_messages.boxed()
    }
}
