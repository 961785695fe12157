//! The replicated work state of headquarters, apart from results: sessions, the queues of calls and photographs, who
//! works on which item, and what two people have read from one sheet.
//!
//! ```text
//!   Command ──► apply ──► Answer     the reply to the caller
//!                   └───► Changes    rows of the state, written with everything else
//! ```
//! Every node applies the same commands in the same order, as with the ledger. The queues therefore survive the loss of
//! a node, and an item is never assigned to two people. Nothing here becomes a leaf or changes a published number:
//! operators and reviewers send their findings to the ledger as notes that they sign.
//!
//! The rows are in the ledger's table `side`. Releases without headquarters copy that table, and it is outside the
//! state digest, so nodes of both kinds compute the same digest:
//!
//! ```text
//! work/person/<number>   Person          work/open/<id>     Item that has not ended
//! work/card/<hash>       person's number work/ended/<id>    Item that has ended
//! work/card-key/<key>    person's number
//! work/session/<hash>    Session         work/source/<hash> id of the item made from this message or request
//! work/given/<number>    id of the item that a supervisor assigned to the person
//! work/comment/<unit>    comments on the precinct
//! work/sender/<address>  e-mail address from which a message became a report
//! work/door/<code>       Door            work/image/<hash>  KnownImage
//! work/scan/<unit>/<photograph>  Scan           work/scan-copy/<hash>  key of the scan's row
//! work/chair/<unit>      Chair                  work/message/<number> SentMessage
//! work/counts            Counts                 work/forgotten     Forgotten
//! work/proposal/<hash>   Proposal
//! ```
//! A row is JSON. Fields may be added, but an existing field never changes its meaning. The time comes from the
//! commands, not from the node's clock.

mod acts;
mod admission;
mod answer;
mod apply;
mod arrivals;
mod assignment;
mod call_word;
mod calls;
mod card_holders;
mod chairs;
mod command;
mod comments;
mod counts;
mod desk;
mod forecast;
mod forget;
mod history;
mod item;
mod item_id;
mod item_view;
mod messages;
mod open;
mod open_items;
mod people;
mod person;
mod person_keys;
mod pictures;
mod pin;
mod pin_lock;
mod proof;
mod proposals;
mod proven;
mod questions;
mod queue;
mod readiness;
mod reviews;
mod rows;
mod scans;
mod secret;
mod security_key;
mod sessions;
mod signed;
mod stop;
mod supervision;
mod telephone;
mod telephone_code;
mod view;
mod volume;
mod work;

pub use answer::{Answer, Refusal};
pub use apply::{apply, refusal};
pub use card_holders::{CardHolder, CardHolders};
pub use chairs::{CallOfChair, ChairContact, ChairList, ChairView, ListedChair};
pub use command::{Act, Command, Contact, Mail, MailedImage, NewCall};
pub use comments::CommentView;
pub use desk::{Asked, ChairsBoard, Desk, ForgottenHere, Me, Offer, OfferedKey, SecurityKeyView};
pub use forecast::{Forecast, Pace};
pub use forget::Forget;
pub use history::ItemOfUnit;
pub use item::{
    Caller, End, Ending, Holder, Image, Item, Matter, Message, Question, Reading, Remark, RowMarks,
    Shown, Turn, Typed, Zoom,
};
pub use item_id::ItemId;
pub use item_view::{Difference, ItemView, QuestionView, RemarkView, SheetView};
pub use messages::{Addressees, ChairMessage, MessageView, Messages, SentMessage};
pub use open_items::{Awaits, ItemKind, OpenItem};
pub use person::{Decision, Person, PersonNumber, Role, Session};
pub use pin::is_trivial;
pub use proof::{DeskKey, NewSession, SessionAct, SignInWith, card_key, session_key, signing_key};
pub use proposals::ProposalView;
pub use queue::Queue;
pub use rows::{Forgotten, KnownImage};
pub use scans::{COPY_MEDIA_TYPES, Scan, ScanRelease, ScanState, ScanView, SignedCopy};
pub use secret::SecretHash;
pub use security_key::{AddedKey, SecurityKey, Touch};
pub use signed::{
    CallQuestion, ChairRequest, Listed, ListedCard, Signable, Staff, Wish, said_by, text_of,
};
pub use telephone_code::FoundCode;
pub use view::{CallStanding, DecisionView, DoorView, Headquarters, QueueView, StationView};
