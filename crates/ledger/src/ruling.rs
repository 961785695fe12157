//! The party's rulings. The ledger does not compare one with the figures. Readers of the results decide whether it
//! answers an open question.

use caucus::Refusal;
use receipt::leaf::{PartyRuling, Scope};

use crate::intake::AuthenticAct;
use crate::outcome::Outcome;
use crate::roster::bad_amendment;
use crate::rows;
use crate::tables::{ApplyError, Tables};
use crate::transaction::Transaction;

pub(crate) fn record<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    ruling: &PartyRuling,
) -> Result<Outcome, ApplyError> {
    if rows::FIRST_CLOSE.get(txn)?.is_none() {
        let what = "a ruling needs a closed night; two publishers close it with `tally close`";
        return Err(bad_amendment(what));
    }
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    let Some(contest_rules) = rules.rules_of(ruling.contest) else {
        return Err(bad_amendment(
            "the ruling names no contest of this election",
        ));
    };
    ruling.ruling.check(contest_rules).map_err(bad_amendment)?;

    let leaf = txn.append_act(act)?;
    txn.set_leaf_scope(Scope::All);
    txn.finish_act(act, leaf)
}
