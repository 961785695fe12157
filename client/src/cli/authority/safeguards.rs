//! The options with which a new election gets safeguards, and what people read if it has none.

use caucus::Rules;
use clap::Args;

/// What an election without safeguards allows.
pub(crate) const RISKS: &str =
    "one chair can change a confirmed or certified result, and an old release can undo a hold";

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Args)]
pub(crate) struct SafeguardOptions {
    /// Let no single key change a confirmed result or undo a hold. They cannot be added later.
    #[arg(long)]
    safeguards: bool,
    /// Leave the safeguards out, so that earlier releases of Tally can read the election.
    #[arg(long, conflicts_with = "safeguards")]
    no_safeguards: bool,
}

impl SafeguardOptions {
    /// The rules with these options. Without an option they stay as they are.
    pub(crate) fn apply(self, rules: Rules) -> Rules {
        let is_wanted = self.safeguards || rules.has_safeguards() && !self.no_safeguards;
        set_enabled(rules, is_wanted)
    }
}

pub(crate) fn set_enabled(rules: Rules, is_wanted: bool) -> Rules {
    match (is_wanted, rules.has_safeguards()) {
        (true, true) => rules,
        (true, false) => rules.with_newest_safeguards(),
        (false, _) => rules.without_safeguards(),
    }
}

/// Says so if unsigned rules have no safeguards.
pub(crate) fn warn_if_absent(rules: &Rules, say: impl FnOnce(&str)) {
    if !rules.has_safeguards() {
        say(&format!(
            "this election has NO safeguards: {RISKS}; to have them, give --safeguards"
        ));
    }
}

/// The safeguards of these rules, for proofreading.
pub(crate) fn in_words(rules: &Rules) -> String {
    if rules.has_safeguards() {
        "yes: no single key changes a confirmed result or undoes a hold".to_owned()
    } else {
        format!("NONE, and they cannot be added later: {RISKS}")
    }
}
