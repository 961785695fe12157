//! The standing of a unit. The `ledger` crate decides when it changes.

crate::words! {
    pub Standing {
        /// No report counts for it yet.
        Silent "silent",
        /// A report counts for it.
        Received "received",
        /// A second entry by another person agrees and no error is open, or reviewers have settled the findings.
        Verified "verified",
        /// It is under review. Its codes give the reasons.
        Held "held",
    }
}

impl Standing {
    /// The words that people read on every screen. Files and messages have [`Self::as_str`].
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Silent => "not reported",
            Self::Received => "reported once",
            Self::Verified => "confirmed",
            Self::Held => "under review",
        }
    }
}
