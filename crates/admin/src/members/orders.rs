//! Sends orders. Each is based on the status that was seen, signed by an administrator, and sent to the
//! node that it is for.

use std::time::Duration;

use cluster_client::answer::NodeFailure;
use cluster_client::connection::Connections;
use cluster_client::request::Request;
use cluster_client::{bundle, chair};
use proto::v1;
use receipt::{Bundle, Election, Order, OrderVerb};
use tlog::{NoteError, SignedNote, SignerKey, UnixSeconds};

use super::view::{self, RespondingNode, View};
use super::{Error, poll_until, wait_for};

/// How long a node may take to carry out an order; a change of members is two entries in the log.
const ORDER_TIMEOUT: Duration = Duration::from_secs(12);
const LEADER_CHANGE_TIMEOUT: Duration = Duration::from_secs(10);
/// How long an order is valid, in seconds. Nodes refuse orders that are valid for more than 300.
const VALID_SECONDS: u64 = 60;

/// The controls of an administrator: the nodes, the election, and the key that signs.
#[derive(Debug, Clone)]
pub struct AdminControls<'d> {
    /// The nodes, including spares.
    pub connections: &'d Connections,
    pub election: &'d Election,
    pub key: &'d SignerKey,
}

impl AdminControls<'_> {
    /// The node that reports this id and the ordinal that the manifest gives it. The election's fingerprint pins the
    /// manifests. So a node cannot attract an order with a false name, and no text from a node reaches a shell.
    pub(super) async fn node<'v>(
        &self,
        view: &'v View,
        id: &str,
    ) -> Result<RespondingNode<'v>, Error> {
        let ordinal = self.ordinal(id).await?;
        let node = view.node(id)?;
        if node.status.ordinal == ordinal {
            return Ok(node);
        }
        Err(Error::WrongNode(format!(
            "the node at {} says that it is `{id}` with ordinal {}; the manifest gives `{id}` ordinal {ordinal}",
            node.address, node.status.ordinal
        )))
    }

    /// The ordinal that a manifest gives this id: of a node, of a spare, or of one that has left.
    async fn ordinal(&self, id: &str) -> Result<u64, Error> {
        if let Some(ordinal) = ordinal_of(self.election, id) {
            return Ok(ordinal);
        }
        // The nodes may have a newer version than the local bundle.
        let fetched = bundle::fetch_newer(self.connections, self.election).await;
        let fetched = fetched.ok().flatten();
        let ordinal = fetched.and_then(|(_, election)| ordinal_of(&election, id));
        ordinal.ok_or_else(|| Error::NotInManifest(id.to_owned()))
    }

    /// Signs an order and sends it to one node. `expected_state` is a term, a membership index or a run, by the verb.
    pub async fn send_order(
        &self,
        node: RespondingNode<'_>,
        expected_state: u64,
        verb: OrderVerb,
    ) -> Result<v1::Obeyed, Error> {
        let note = sign(self.election, self.key, expected_state, verb)?;
        self.send_note(node, &note).await
    }

    /// Sends one node a signed note: an order, or a freeze of the build.
    pub(super) async fn send_note(
        &self,
        node: RespondingNode<'_>,
        note: &SignedNote,
    ) -> Result<v1::Obeyed, Error> {
        let order = note.bytes().to_vec().into();
        let request = v1::OrderRequest { order };
        match self.call(node, &request).await?.result {
            Some(v1::order_response::Result::Obeyed(confirmation)) => Ok(confirmation),
            Some(v1::order_response::Result::Refused(refusal)) => Err(refusal.into()),
            None => Err(Error::EmptyAnswer),
        }
    }

    async fn call<R: Request>(
        &self,
        node: RespondingNode<'_>,
        request: &R,
    ) -> Result<R::Answer, Error> {
        let answer = self.connections.ask_one(node.index, ORDER_TIMEOUT, request);
        answer.await.map_err(|failure| Error::NoAnswer {
            address: node.address.clone(),
            failure,
        })
    }

    /// Sends the leader the order that `next_order` returns, if there is one. If another node leads by then, or
    /// the members have changed, it looks at the cluster and decides again.
    async fn order_leader(
        &self,
        next_order: impl Fn(&View) -> Result<Option<OrderVerb>, Error>,
    ) -> Result<Option<v1::Obeyed>, Error> {
        let order = async || {
            let view = self.wait_for_leader().await?;
            let leader = view.leader()?;
            let Some(verb) = next_order(&view)? else {
                return Ok(Ok(None));
            };
            let expected_state = if matches!(verb, OrderVerb::Transfer(_)) {
                leader.status.term
            } else {
                leader.status.membership_index
            };
            match self.send_order(leader, expected_state, verb).await {
                Err(error) if error.is_overtaken() => Err(error),
                result => Ok(result.map(Some)),
            }
        };
        poll_until(LEADER_CHANGE_TIMEOUT, order).await?
    }

    /// Admits a node with an empty directory, without a vote. It sends an order to the leader, and then
    /// the countersigned order to the node. Returns the countersigned order, which is the node's one-use
    /// token, or `None` if the node takes part already.
    pub async fn add_member(&self, id: &str) -> Result<Option<Vec<u8>>, Error> {
        let view = View::fetch(self.connections).await;
        let node = self.node(&view, id).await?;
        let status = node.status;
        let answer = self.order_leader(|view| {
            let is_member = view::member(view.leader()?.status, status.ordinal).is_some();
            let has_joined = status.admitted && !status.members.is_empty() && status.term > 0;
            let add = || OrderVerb::Add {
                ordinal: status.ordinal,
                incarnation: status.incarnation.clone(),
                peer_address: status.peer_address.clone(),
                api_address: status.api_address.clone(),
            };
            Ok((!is_member || !has_joined).then(add))
        });
        let Some(answer) = answer.await? else {
            return Ok(None);
        };
        self.join(node, &answer.join).await?;
        Ok(Some(answer.join.to_vec()))
    }

    /// Sends an empty node the countersigned order that admits it.
    pub async fn join(&self, node: RespondingNode<'_>, order: &[u8]) -> Result<(), Error> {
        let (bundle, _) = self.fetch_bundle().await?;
        let request = v1::JoinRequest {
            order: order.to_vec().into(),
            bundle: Some(bundle::to_wire(&bundle)),
        };
        match self.call(node, &request).await?.result {
            Some(v1::join_response::Result::Joined(_)) => Ok(()),
            Some(v1::join_response::Result::Refused(refusal)) => Err(refusal.into()),
            None => Err(Error::EmptyAnswer),
        }
    }

    /// The versions and files that are in the log now.
    pub(super) async fn fetch_bundle(&self) -> Result<(Bundle, Election), Error> {
        let fingerprint = receipt::Fingerprint::of(*self.election.genesis());
        let fetched = bundle::fetch(self.connections, fingerprint).await;
        fetched.map_err(|error| match error {
            bundle::FetchError::NoAnswer(error) => error.into(),
            bundle::FetchError::Malformed | bundle::FetchError::Untrusted(_) => Error::EmptyAnswer,
        })
    }

    /// Waits until a member answers the leader and has nearly all of its log.
    pub async fn wait_caught_up(&self, id: &str, timeout: Duration) -> Result<(), Error> {
        self.wait_for_view(&format!("`{id}` to catch up"), timeout, |view| {
            let leader = view.leader().ok()?.status;
            let member = view::member_named(leader, id)?;
            view::is_caught_up(leader, member).then_some(())
        })
        .await
    }

    /// Gives a vote to members without one, to all of them in one step.
    pub async fn promote(&self, ids: &[String]) -> Result<(), Error> {
        let mut ordinals = Vec::new();
        for id in ids {
            ordinals.push(self.ordinal(id).await?);
        }
        let answer = self.order_leader(|view| {
            let leader = view.leader()?.status;
            let mut voters = view::voters(leader);
            let old_voters = ordinals.iter().filter(|ordinal| !voters.insert(**ordinal));
            let is_due = old_voters.count() < ordinals.len() || leader.joint;
            Ok(is_due.then_some(OrderVerb::Voters(voters)))
        });
        answer.await.map(drop)
    }

    /// Removes a node, and its vote if it has one. Does nothing if the node has left already.
    pub async fn remove_member(&self, id: &str) -> Result<(), Error> {
        let ordinal = self.ordinal(id).await?;
        let answer = self.order_leader(|view| {
            let leader = view.leader()?.status;
            let mut voters = view::voters(leader);
            Ok(if voters.remove(&ordinal) {
                Some(OrderVerb::Voters(voters))
            } else {
                view::member(leader, ordinal).map(|_| OrderVerb::Leave(ordinal))
            })
        });
        answer.await?;
        // A leader that was removed continues until its successor is elected.
        self.wait_for_view("another node to lead", LEADER_CHANGE_TIMEOUT, |view| {
            (view.leader().ok()?.status.ordinal != ordinal).then_some(())
        })
        .await
    }

    /// Transfers leadership to a node, and waits until it leads.
    pub async fn transfer_lead(&self, id: &str) -> Result<(), Error> {
        let ordinal = self.ordinal(id).await?;
        let leads = |view: &View| Ok::<_, Error>(view.leader()?.status.ordinal == ordinal);
        self.order_leader(|view| Ok((!leads(view)?).then_some(OrderVerb::Transfer(ordinal))))
            .await?;
        self.wait_for_view(&format!("`{id}` to lead"), LEADER_CHANGE_TIMEOUT, |view| {
            leads(view).ok()?.then_some(())
        })
        .await
    }

    /// Prepares a node to be stopped: another node leads, and submissions are refused. The answer says
    /// whether the node is cut off, and therefore cannot know which keys were revoked.
    pub async fn drain(&self, id: &str) -> Result<v1::Obeyed, Error> {
        self.wait_for_leader().await?;
        self.order_node(id, OrderVerb::Drain).await
    }

    pub async fn resume(&self, id: &str) -> Result<v1::Obeyed, Error> {
        self.order_node(id, OrderVerb::Resume).await
    }

    /// Lets a node cosign again after it stopped because its state differed. The node compares the states
    /// first.
    pub async fn resume_cosigning(&self, id: &str) -> Result<v1::Obeyed, Error> {
        self.order_node(id, OrderVerb::ResumeCosigning).await
    }

    /// Sends a node an order about itself, valid for this run of its process.
    async fn order_node(&self, id: &str, verb: fn(u64) -> OrderVerb) -> Result<v1::Obeyed, Error> {
        let view = View::fetch(self.connections).await;
        let node = self.node(&view, id).await?;
        self.send_order(node, node.status.run, verb(node.status.ordinal))
            .await
    }

    pub async fn wait_for_leader(&self) -> Result<View, Error> {
        let poll = async || {
            let view = View::fetch(self.connections).await;
            view.leader().map(drop).map(|()| view)
        };
        poll_until(LEADER_CHANGE_TIMEOUT, poll).await
    }

    /// Looks at the cluster until `extract` returns a value.
    pub(super) async fn wait_for_view<T>(
        &self,
        what: &str,
        timeout: Duration,
        extract: impl Fn(&View) -> Option<T>,
    ) -> Result<T, Error> {
        let poll = async || extract(&View::fetch(self.connections).await);
        wait_for(what, timeout, poll).await
    }
}

/// An id is never given to another node, so any version will do.
fn ordinal_of(election: &Election, id: &str) -> Option<u64> {
    let manifests = election.versions().iter().map(receipt::Version::manifest);
    let mut lines = manifests.flat_map(|manifest| manifest.nodes.iter().chain(&manifest.spares));
    let line = lines.find(|line| line.id.as_str() == id)?;
    Some(line.ordinal)
}

/// Signs an order to do this, based on the status that was seen (see [`Order::expected_value`]).
pub(crate) fn sign(
    election: &Election,
    key: &SignerKey,
    expected_value: u64,
    verb: OrderVerb,
) -> Result<SignedNote, NoteError> {
    let header = chair::header_now(election);
    let order = Order {
        expires_at: UnixSeconds::new(header.time.get().saturating_add(VALID_SECONDS)),
        header,
        expected_value,
        verb,
    };
    let text = order.text();
    // The addresses come from a node. A space or a line feed in them would change the meaning of the
    // order.
    if Order::parse(&text).ok().as_ref() != Some(&order) {
        return Err(NoteError::Malformed {
            line: 1,
            what: "an order with these addresses would have another meaning",
        });
    }
    SignedNote::assemble(&text, vec![key.sign(&text)])
}

impl Error {
    /// Whether the order met another leader or other members than it was made for, or may have been
    /// carried out without an answer.
    fn is_overtaken(&self) -> bool {
        if let Error::Refused(why) = self {
            return ["not_leader", "overtaken", "unknown"].contains(&why.code.as_str());
        }
        matches!(self, Error::NoAnswer { failure, .. } if !matches!(failure, NodeFailure::Misbehaved(_)))
    }
}

impl From<v1::Refusal> for Error {
    fn from(refusal: v1::Refusal) -> Self {
        Error::Refused(refusal.into())
    }
}
