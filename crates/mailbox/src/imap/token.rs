//! Access tokens (OAuth 2.0, RFC 6749) for mail servers that accept no password. A file has what they
//! require:
//!
//! ```toml
//! token_url = "https://login.microsoftonline.com/TENANT/oauth2/v2.0/token"
//! client_id = "..."
//! client_secret = "..."
//! scope = "https://outlook.office365.com/.default"
//! # refresh_token = "..."
//! ```
//! With a refresh token, the program acts for the person who agreed (section 6). Without one, it acts for
//! itself (section 4.4).

use std::time::Duration;

use cluster_client::cause::{root_cause, sanitise};
use reqwest::Url;
use reqwest::header::CONTENT_TYPE;
use serde::Deserialize;

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// What is sent to request a token.
#[derive(Clone, Deserialize, derive_more::Debug)]
#[serde(deny_unknown_fields)]
#[debug("TokenFile({token_url})")]
pub struct TokenFile {
    #[serde(deserialize_with = "url")]
    token_url: Url,
    client_id: String,
    client_secret: Option<String>,
    refresh_token: Option<String>,
    scope: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum TokenError {
    #[error("the file for access tokens cannot be read")]
    File(#[from] toml::de::Error),
    /// Secrets would be sent over a network unencrypted.
    #[error("`token_url` must begin with https://")]
    Insecure,
    #[error("cannot reach the token server: {0}")]
    Unreachable(String),
    #[error("the token server refuses: {0}")]
    Refused(String),
}

#[derive(Deserialize)]
struct TokenResponse {
    access_token: Option<String>,
    error: Option<String>,
    error_description: Option<String>,
}

impl TokenFile {
    /// Whether a text is such a file and not a password.
    pub fn is_token_file(text: &str) -> bool {
        let mut lines = text.lines();
        lines.any(|line| line.trim_start().starts_with("token_url"))
    }

    pub fn parse(text: &str) -> Result<Self, TokenError> {
        let file: Self = toml::from_str(text)?;
        let host = file.token_url.host_str();
        let is_loopback = matches!(host, Some("localhost" | "127.0.0.1" | "[::1]"));
        if file.token_url.scheme() == "https" || is_loopback {
            Ok(file)
        } else {
            Err(TokenError::Insecure)
        }
    }

    /// Requests a token. It is valid for about an hour, and needed only when a connection begins.
    pub async fn request_token(&self) -> Result<String, TokenError> {
        let to_error = |error: reqwest::Error| TokenError::Unreachable(root_cause(&error));
        let client = reqwest::Client::builder().timeout(RESPONSE_TIMEOUT).build();
        let request = client.map_err(to_error)?.post(self.token_url.clone());
        let request = request.header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        let answer = request.body(self.form()).send().await.map_err(to_error)?;
        let status = answer.status();
        let body = answer.bytes().await.map_err(to_error)?;
        let response: Option<TokenResponse> = serde_json::from_slice(&body).ok();
        match response {
            Some(TokenResponse {
                access_token: Some(token),
                ..
            }) if status.is_success() => Ok(token),
            Some(response) => {
                let why = [response.error, response.error_description];
                let why: Vec<String> = why.into_iter().flatten().collect();
                Err(TokenError::Refused(sanitise(&why.join(": "))))
            }
            None => Err(TokenError::Refused(format!("it answers with {status}"))),
        }
    }

    fn form(&self) -> String {
        let grant = match self.refresh_token {
            Some(_) => "refresh_token",
            None => "client_credentials",
        };
        let mut form = self.token_url.clone();
        form.set_query(None);
        let fields = [
            ("grant_type", Some(grant)),
            ("client_id", Some(self.client_id.as_str())),
            ("client_secret", self.client_secret.as_deref()),
            ("refresh_token", self.refresh_token.as_deref()),
            ("scope", self.scope.as_deref()),
        ];
        let present_fields = fields.iter().filter_map(|&(name, it)| Some((name, it?)));
        form.query_pairs_mut().extend_pairs(present_fields);
        form.query().unwrap_or_default().to_owned()
    }
}

fn url<'de, D: serde::Deserializer<'de>>(value: D) -> Result<Url, D::Error> {
    let text = String::deserialize(value)?;
    text.parse().map_err(serde::de::Error::custom)
}
