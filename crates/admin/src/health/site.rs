//! The address of a web site, as people give it.

use std::str::FromStr;

use reqwest::Url;

/// The address of a web site, such as `https://report.example`.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{}", _0.as_str().trim_end_matches('/'))]
pub struct WebSite(pub(crate) Url);

impl FromStr for WebSite {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let scheme = if text.contains("://") { "" } else { "https://" };
        let address = Url::parse(&format!("{scheme}{text}")).ok();
        let address = address.filter(|it| matches!(it.scheme(), "http" | "https"));
        address
            .map(Self)
            .ok_or("give an address such as `https://report.example`")
    }
}
