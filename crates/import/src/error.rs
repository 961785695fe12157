//! Why a list cannot be used.

/// A file that a person must correct, or give with other options.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{what}")]
pub struct ListError {
    /// The fault of the file, in one line.
    pub what: String,
    /// The causes, one in each line.
    pub why: Vec<String>,
    pub advice: Option<String>,
}

pub(crate) type Result<T> = std::result::Result<T, ListError>;

impl ListError {
    pub(crate) fn new(what: impl Into<String>) -> Self {
        let what = what.into();
        let why = Vec::new();
        let advice = None;
        Self { what, why, advice }
    }

    pub(crate) fn why(mut self, causes: impl IntoIterator<Item = impl ToString>) -> Self {
        self.why.extend(causes.into_iter().map(|it| it.to_string()));
        self
    }

    pub(crate) fn advise(mut self, remedy: impl Into<String>) -> Self {
        self.advice = Some(remedy.into());
        self
    }
}
