//! How official the results are.

/// How official the results are. `Display` gives the words that people read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
pub enum OfficialStatus {
    /// The publishers have not certified them.
    Unofficial,
    /// They have certified these figures under these names, and withhold none.
    Certified,
    /// A figure, a name, the roster, a withdrawal or an outcome has changed since the certification.
    #[display("Corrected since certification")]
    Corrected,
    /// The results are certified, but the figures of a precinct are not published.
    #[display("Unofficial while the totals are incomplete")]
    Withheld,
}

impl OfficialStatus {
    const ALL: [Self; 4] = [
        Self::Unofficial,
        Self::Certified,
        Self::Corrected,
        Self::Withheld,
    ];

    /// `is_corrected` is `None` without a certification.
    pub(crate) const fn new(is_corrected: Option<bool>, is_any_withheld: bool) -> Self {
        match is_corrected {
            None => Self::Unofficial,
            Some(true) => Self::Corrected,
            Some(false) if is_any_withheld => Self::Withheld,
            Some(false) => Self::Certified,
        }
    }

    /// The word in page documents and messages.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Unofficial => "unofficial",
            Self::Certified => "certified",
            Self::Corrected => "corrected",
            Self::Withheld => "withheld",
        }
    }

    pub fn parse(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.as_str() == word)
    }
}
