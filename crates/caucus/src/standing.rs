//! The standing of a unit. The `ledger` crate decides when it changes.

crate::words! {
    pub Standing {
        /// No report counts for it yet.
        NotReported "silent",
        /// A report counts for it.
        ReportedOnce "received",
        /// A second entry by another person agrees and no error is open, or reviewers have settled the findings.
        Confirmed "verified",
        /// It is under review. Its codes give the reasons.
        UnderReview "held",
    }
}

impl Standing {
    /// The words that people read on every screen. Files and messages have [`Self::as_str`].
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::NotReported => "not reported",
            Self::ReportedOnce => "reported once",
            Self::Confirmed => "confirmed",
            Self::UnderReview => "under review",
        }
    }
}
