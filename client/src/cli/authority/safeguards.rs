//! The embargo and the safeguards. Every new election gets both and the newest rule level, unless an option waives one.

use caucus::ElectionRules;
use clap::Args;

/// What an election without safeguards allows.
pub(crate) const NO_SAFEGUARDS_RISKS: &str =
    "one chair can change a confirmed or certified result, and an old release can undo a hold";

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct ProtectionOptions {
    /// Give the public no figure that two publishers have not published. This is the default.
    #[arg(long)]
    pub(crate) embargo: bool,
    /// Let anybody read each report at once, also before it is published. An embargo cannot be added later.
    #[arg(long, conflicts_with = "embargo")]
    no_embargo: bool,
    /// Let no single key change a confirmed result or undo a hold. This is the default.
    #[arg(long)]
    safeguards: bool,
    /// Let one chair change a confirmed or certified result. Safeguards cannot be added later.
    #[arg(long, conflicts_with = "safeguards")]
    no_safeguards: bool,
}

impl ProtectionOptions {
    /// The `earlier` choices with these options.
    pub(crate) const fn override_choices(self, earlier: Protections) -> Protections {
        Protections {
            has_embargo: self.embargo || earlier.has_embargo && !self.no_embargo,
            has_safeguards: self.safeguards || earlier.has_safeguards && !self.no_safeguards,
        }
    }

    /// The rules of a new election. A line that they lack waives nothing, because older files lack it unasked.
    pub(crate) fn apply(self, rules: ElectionRules) -> ElectionRules {
        self.override_choices(Protections::ALL).apply(rules)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Protections {
    pub(crate) has_embargo: bool,
    pub(crate) has_safeguards: bool,
}

impl Protections {
    pub(crate) const ALL: Self = Self {
        has_embargo: true,
        has_safeguards: true,
    };

    pub(crate) fn of(rules: &ElectionRules) -> Self {
        Self {
            has_embargo: rules.has_embargo(),
            has_safeguards: rules.has_safeguards(),
        }
    }

    /// The rules with exactly these protections. Safeguards come at the newest level.
    pub(crate) fn apply(self, rules: ElectionRules) -> ElectionRules {
        let rules = if self.has_embargo {
            rules.with_embargo()
        } else {
            rules.without_embargo()
        };
        if self.has_safeguards {
            rules.with_newest_safeguards()
        } else {
            rules.without_safeguards()
        }
    }

    /// The options with which another command makes the same choices.
    pub(crate) fn waiver_flags(self) -> impl Iterator<Item = &'static str> {
        let no_embargo = (!self.has_embargo).then_some("--no-embargo");
        let no_safeguards = (!self.has_safeguards).then_some("--no-safeguards");
        no_embargo.into_iter().chain(no_safeguards)
    }
}

/// The same rules at the newest level. Rules of different releases can be compared in this form.
pub(crate) fn at_newest_level(rules: &ElectionRules) -> ElectionRules {
    Protections::of(rules).apply(rules.clone())
}

pub(crate) fn in_words(rules: &ElectionRules) -> String {
    if rules.has_safeguards() {
        "yes: no single key changes a confirmed result or undoes a hold".to_owned()
    } else {
        format!("NONE, and they cannot be added later: {NO_SAFEGUARDS_RISKS}")
    }
}
