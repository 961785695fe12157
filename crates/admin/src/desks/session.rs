//! A session at headquarters, as programs use it. If the card has a key, the key of the session signs
//! every act. With a card of an earlier release, the session's token is enough.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::{Random as _, SystemRandom};
use headquarters::{
    Desk, DeskAction, DeskRequest, NewSession, SecretHash, SessionAct, SignInWith, Signable,
    card_key, session_key,
};
use receipt::{Election, VoucherCode};
use tlog::{SignerKey, b64};

use super::{DeskClient, DeskError, MALFORMED, sign_note};

/// The session of a person or a program that is signed in.
#[derive(Debug, Clone)]
pub struct Session {
    client: DeskClient,
    token: String,
    signer: Option<Arc<SessionSigner>>,
}

/// What signs the acts of a session.
#[derive(Debug)]
struct SessionSigner {
    election: String,
    genesis: String,
    session: SecretHash,
    key: SignerKey,
    last_number: AtomicU64,
}

impl Session {
    /// Signs in with a card and its PIN, which the first use chooses. The card's code is never sent.
    pub async fn begin(
        client: &DeskClient,
        election: &Election,
        card: &VoucherCode,
        pin: &str,
        station: &str,
    ) -> Result<Self, DeskError> {
        let time = client.desk(None).await?.time;
        let time = time.unwrap_or_else(|| SystemClock::start().unix().get().saturating_mul(1_000));
        let card_signer = card_key(card);
        let key = session_key(SystemRandom.seed());
        let token = b64::encode(SystemRandom.seed());
        let code = card.to_string();
        let new_session = NewSession {
            election: election.id().to_string(),
            genesis: b64::encode_hash(election.genesis()),
            time,
            session: SecretHash::of_session(&token),
            key: key.verifier().to_string(),
            station: station.to_owned(),
            with: SignInWith::Card {
                key: card_signer.verifier().to_string(),
                pin: SecretHash::of_pin(&code, pin),
            },
        };
        let request = DeskRequest::ProvenSignIn {
            note: sign(&new_session, &card_signer)?,
            card: SecretHash::of_card(&code),
        };
        let desk = client.ask(None, &request).await?;
        let signer = desk.me.is_some_and(|me| me.proven).then(|| {
            Arc::new(SessionSigner {
                election: new_session.election,
                genesis: new_session.genesis,
                session: new_session.session,
                key,
                last_number: AtomicU64::new(0),
            })
        });
        Ok(Self {
            client: client.clone(),
            token,
            signer,
        })
    }

    /// The token that is sent in place of a password. Its holder can read, and can also act if
    /// [`Session::is_proven`] is false.
    pub fn token(&self) -> &str {
        &self.token
    }

    /// Whether every node checks that acts come from this session.
    pub const fn is_proven(&self) -> bool {
        self.signer.is_some()
    }

    /// Does an act. If an answer is lost, the request is sent again, but a proven act is still done only once.
    pub async fn act(&self, act: DeskAction) -> Result<Desk, DeskError> {
        let request = match &self.signer {
            Some(signer) => {
                let act = SessionAct {
                    election: signer.election.clone(),
                    genesis: signer.genesis.clone(),
                    session: signer.session.clone(),
                    number: signer.last_number.fetch_add(1, Ordering::Relaxed),
                    act,
                };
                let note = sign(&act, &signer.key)?;
                DeskRequest::ProvenAct { note }
            }
            None => DeskRequest::Act(act),
        };
        self.client.ask(Some(&self.token), &request).await
    }

    pub async fn fetch_desk(&self) -> Result<Desk, DeskError> {
        self.client.desk(Some(&self.token)).await
    }
}

fn sign(request: &impl Signable, key: &SignerKey) -> Result<String, DeskError> {
    sign_note(request, key).map_err(|error| DeskError::Refused {
        code: MALFORMED.to_owned(),
        message: error.to_string(),
    })
}
