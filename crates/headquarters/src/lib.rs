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
//! work/door/<code>       AdmissionRequest work/image/<hash>  KnownImage
//! work/scan/<unit>/<photograph>  Scan           work/scan-copy/<hash>  key of the scan's row
//! work/chair/<unit>      Chair                  work/message/<number> SentMessage
//! work/counts            ItemCounts             work/forgotten     Deletions
//! work/proposal/<hash>   Proposal
//! ```
//! A row is JSON. Fields may be added, but an existing field never changes its meaning. The time comes from the
//! commands, not from the node's clock.

mod answer;
mod apply;
mod calls;
mod chairs;
mod command;
mod deletion;
pub mod hotline;
mod items;
mod old_rules;
mod people;
mod photos;
mod proposals;
mod queries;
mod queue;
pub mod readiness;
mod signed_requests;
mod state;
mod views;

pub use answer::{DeskReply, Refusal};
pub use apply::{apply, find_refusal};
pub use calls::telephone_code::FoundCode;
pub use chairs::messages::{Addressees, ChairMessage, MessageView, Messages, SentMessage};
pub use chairs::phone_list::{CallOfChair, ChairContact, ChairList, ChairView, ListedChair};
pub use command::{Command, Contact, DeskAction, ImageInfo, Mail, NewCall};
pub use deletion::Forget;
pub use items::comments::CommentView;
pub use people::pin::is_trivial_pin;
pub use people::proof::{
    DeskKey, NewSession, SessionAct, SignInWith, card_key, session_key, signing_key,
};
pub use photos::scans::{COPY_MEDIA_TYPES, Scan, ScanRelease, ScanState, ScanView, SignedCopy};
pub use proposals::ProposalView;
pub use queries::{
    AdmissionRequestView, CallProgress, DecisionView, Headquarters, KeyStatus, PersonView,
    QueueView,
};
pub use queue::{ItemId, Queue};
pub use signed_requests::{
    CallQuestion, ChairRequest, ChairRequestKind, ListedCard, ListedPerson, Signable, Staff,
    parse_signed_text, text_to_sign,
};
pub use state::item::{
    Caller, DisplaySettings, EndRecord, Ending, Holder, Image, Item, ItemContent, Message,
    Question, Reading, Remark, RowMarks, Turn, TypedCells, Zoom,
};
pub use state::person::{Decision, Person, PersonNumber, Role, Session};
pub use state::rows::{Deletions, KnownImage};
pub use state::secret::SecretHash;
pub use state::security_key::{AddedKey, KeyAssertion, SecurityKey};
pub use views::card_holders::{CardHolder, CardHolders};
pub use views::desk::{
    ChairsOverview, Desk, DeskRequest, Me, NodeDeletion, Offer, OfferedKey, SecurityKeyView,
};
pub use views::forecast::{Forecast, Pace};
pub use views::history::ItemOfUnit;
pub use views::item_view::{Difference, ItemView, QuestionView, RemarkView, SheetView};
pub use views::open_items::{ItemKind, OpenItem, WaitReason};
pub use views::photographs::Photograph;
pub use views::responses::{
    ActRefusal, CallStatus, CodeLookup, EnteredReport, ListedScan, MessageToChair, NodeCounts,
    Overview, ScanList, SheetNotes,
};

#[cfg(test)]
mod tests {
    mod openapi;
}
