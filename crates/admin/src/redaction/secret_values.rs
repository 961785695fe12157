//! Removes values whose name marks them as secret: in variables, unit files, TOML, YAML, JSON, headers
//! and on command lines. In doubt, the rest of the line is removed.

use super::PLACEHOLDER;

const SECRET_WORDS: [&str; 18] = [
    "password",
    "passwords",
    "passwd",
    "passphrase",
    "pass",
    "pwd",
    "secret",
    "secrets",
    "token",
    "pin",
    "credential",
    "credentials",
    "authorization",
    "cookie",
    "session",
    "webhook",
    "voucher",
    "card",
];

/// Parts that mark a secret within a longer word too.
const SECRET_SUBSTRINGS: [&str; 4] = ["password", "passphrase", "secret", "credential"];

/// Words that mark a secret of another service if `key` follows.
const KEY_KINDS: [&str; 6] = ["api", "routing", "service", "access", "integration", "auth"];

/// The words that come before a secret in HTTP headers.
const SCHEMES: [&str; 2] = ["Bearer", "Basic"];

/// Lines that belong to a secret value because they are indented further than its name.
#[derive(Debug, Default)]
pub(super) struct SecretBlock(Option<usize>);

impl SecretBlock {
    /// Whether this line is one of them.
    pub(super) fn continues(&mut self, line: &str) -> bool {
        let is_inside = |indent: &usize| line.trim().is_empty() || indentation(line) > *indent;
        self.0 = self.0.filter(is_inside);
        self.0.is_some()
    }
}

/// Whether a setting or a file with this name is a secret, and not the place of one.
pub fn is_secret(name: &str) -> bool {
    let mut words = String::with_capacity(name.len());
    let mut previous = ' ';
    for c in name.chars() {
        if c.is_uppercase() && previous.is_lowercase() {
            words.push(' ');
        }
        words.push(if c.is_alphanumeric() { c } else { ' ' });
        previous = c;
    }
    words.make_ascii_lowercase();
    let parts: Vec<&str> = words.split_whitespace().collect();
    let is_key = |pair: &[&str]| matches!(pair, [kind, "key"] if KEY_KINDS.contains(kind));
    let names_location = matches!(parts.last(), Some(&("file" | "path" | "dir" | "name")));
    !names_location
        && (parts.iter().any(|part| {
            SECRET_WORDS.contains(part) || SECRET_SUBSTRINGS.iter().any(|word| part.contains(word))
        }) || parts.windows(2).any(is_key))
}

/// The line without such values. A value that continues on the next lines begins the block.
pub(super) fn redact(line: &str, block: &mut SecretBlock) -> String {
    let mut output = String::new();
    let mut rest = line;
    while let Some((before, name, after)) = next_name(rest) {
        let quote = opening_quote(before);
        let Some((separator, value)) = find_secret(name, quote, after) else {
            output.extend([before, name]);
            rest = after;
            continue;
        };
        let length = value.length(quote);
        let (secret, remainder) = value.text.split_at_checked(length).unwrap_or_default();
        if secret.is_empty() || secret.starts_with(['|', '>', '[', '{']) {
            block.0 = Some(indentation(line));
        }
        output.extend([before, name, separator]);
        if !secret.is_empty() {
            output.push_str(PLACEHOLDER);
        }
        rest = remainder;
    }
    output + rest
}

/// The next word that could be a name, with the text before and after it.
fn next_name(text: &str) -> Option<(&str, &str, &str)> {
    let is_name_char = |c: char| c.is_alphanumeric() || "_.-".contains(c);
    let start = text.find(is_name_char)?;
    let (before, name) = text.split_at_checked(start)?;
    let end = name.find(|c| !is_name_char(c)).unwrap_or(name.len());
    let (name, after) = name.split_at_checked(end)?;
    Some((before, name, after))
}

/// The quotation mark at the end of a text, with the backslashes of JSON within JSON.
fn opening_quote(text: &str) -> &str {
    let prefix = text.strip_suffix(['"', '\'']);
    let quote = prefix.and_then(|it| text.get(it.trim_end_matches('\\').len()..));
    quote.unwrap_or_default()
}

/// The text from the beginning of a secret, and where the secret ends.
struct Value<'t> {
    text: &'t str,
    terminator: Terminator,
}

#[derive(Clone, Copy)]
enum Terminator {
    /// With its quotation mark, after as many backslashes as there were before the first.
    Quote(char, usize),
    /// With the word.
    Word,
    /// With the element of JSON.
    Element,
    /// With the line, or with the quotation mark that was opened before its name.
    Line,
}

/// The text between a name and its secret, and the secret; `None` if the name has no value, or no secret
/// one.
fn find_secret<'t>(name: &str, quote: &str, after: &'t str) -> Option<(&'t str, Value<'t>)> {
    let split = |text: &'t str, terminator| {
        let gap = after.get(..after.len().saturating_sub(text.len()))?;
        Some((gap, Value { text, terminator }))
    };
    let after_spaces = after.trim_start_matches([' ', '\t']);
    if SCHEMES.contains(&name) && after_spaces.len() < after.len() {
        return split(after_spaces, Terminator::Word);
    }
    if !is_secret(name) {
        return None;
    }
    let after_quote = after.strip_prefix(quote).filter(|_| !quote.is_empty());
    let separator = after_quote.unwrap_or(after).trim_start_matches([' ', '\t']);
    let value = separator
        .strip_prefix(['=', ':'])
        .filter(|value| !value.starts_with([':', '=']));
    let Some(value) = value else {
        // `--password hunter2`, `PIN 4711`
        let digits = after_spaces.bytes().take_while(u8::is_ascii_digit).count();
        let has_value = after_spaces.len() < after.len() && (name.starts_with("--") || digits >= 4);
        return has_value
            .then(|| split(after_spaces, Terminator::Word))
            .flatten();
    };
    let value = value.trim_start_matches([' ', '\t']);
    let unescaped = value.trim_start_matches('\\');
    if let Some(quote_char @ ('"' | '\'')) = unescaped.chars().next() {
        let text = unescaped.strip_prefix(quote_char).unwrap_or_default();
        let escapes = value.len().saturating_sub(unescaped.len());
        return split(text, Terminator::Quote(quote_char, escapes));
    }
    match after_quote {
        Some(_) => split(value, Terminator::Element),
        None => split(value, Terminator::Line),
    }
}

impl Value<'_> {
    /// The length of the secret, without its quotation marks and the end of the line.
    fn length(&self, quote: &str) -> usize {
        let line = self.text.trim_end_matches(['\r', '\n']);
        let end = match self.terminator {
            Terminator::Quote(mark, escapes) => end_of_quoted(line, mark, escapes),
            Terminator::Word => line.find(|c: char| c.is_whitespace() || "\"'`,;)".contains(c)),
            Terminator::Element => line.find([',', '}', ']']),
            Terminator::Line if quote.is_empty() => None,
            Terminator::Line => line.find(quote),
        };
        end.unwrap_or(line.len())
    }
}

fn end_of_quoted(text: &str, mark: char, escapes: usize) -> Option<usize> {
    text.match_indices(mark).find_map(|(at, _)| {
        let before = text.get(..at)?;
        let end = before.trim_end_matches('\\').len();
        (before.len().saturating_sub(end) == escapes).then_some(end)
    })
}

fn indentation(line: &str) -> usize {
    line.chars().take_while(|c| matches!(c, ' ' | '\t')).count()
}
