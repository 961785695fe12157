//! Reads a key from its card: the typed groups, or the scanned code. The card is read at the terminal or from standard
//! input, never from the command line.

use std::path::Path;

use cluster_client::chair;
use files::keyfile::{self, CardForm, KeyFile, SecretKey, TypedCard};
use receipt::Election;
use tlog::{KeyId, KeyName, SignerKey};

use super::{
    Advise, CliError, CliResult, Exit, OrFail, Output, file_io, output, secrets, signers,
    unanswered_failure,
};

pub(crate) enum CardContent {
    /// The code was scanned; it includes the key's name.
    Scanned(Box<SignerKey>),
    /// The groups were typed; they do not include the key's name.
    Typed(TypedCard),
}

/// Reads a card at the terminal, or from standard input if there is no terminal.
pub(crate) fn read(output: Output, echo: bool) -> CliResult<CardContent> {
    let text = if output.can_ask() {
        ask_chunks(echo)?
    } else {
        file_io::read_text(Path::new("-"))?
    };
    let text = text.trim();
    if let Some(secret) = chair::secret_key_in(text) {
        return KeyFile::parse(secret)
            .and_then(|file| file.open(None))
            .and_then(SecretKey::into_signer)
            .map(|key| CardContent::Scanned(Box::new(key)))
            .map_err(|error| secrets::key_file_error(Path::new("the scanned code"), &error));
    }
    keyfile::parse_card(text)
        .map(CardContent::Typed)
        .or_fail(Exit::Usage, "the card was not read")
}

/// Reads the key of a card and checks it against the key of that name in the roll or manifest.
pub(crate) fn read_signer(
    output: Output,
    election: &Election,
    short_name: &str,
) -> CliResult<SignerKey> {
    let name = full_name(election, short_name)?;
    output.say(&format!("the card of {name}:"));
    let key = match read(output, false)? {
        CardContent::Scanned(key) if *key.verifier().name() == name => return Ok(*key),
        CardContent::Scanned(key) => {
            let what = format!("this is the card of {}", key.verifier().name());
            let advice = format!("take the card of {name}, or name the other one");
            return Err(CliError::usage(what).advise(advice));
        }
        CardContent::Typed(card) if !card.matches_election(election.genesis().as_bytes()) => {
            let why = format!("the bundle is that of {}", election.id());
            let advice = "take the card of this election, or give --bundle and --fingerprint of the other one";
            let failure = CliError::usage("this card is for another election");
            return Err(failure.why(why).advise(advice));
        }
        CardContent::Typed(card) => SignerKey::from_seed(name, card.seed),
    };
    let name = key.verifier().name();
    let known_key = signers::find_key(election, name.as_str());
    if known_key.is_some_and(|(known_key, _)| known_key == *key.verifier()) {
        return Ok(key);
    }
    // A key that was enrolled on the night is not in the bundle, so its card must confirm the key id.
    if !output.can_ask() {
        let id = key.verifier().id();
        let failure = CliError::usage(format!("this is not the listed key of {name}"));
        let why = format!("what was typed has the key id {id}");
        return Err(failure.why(why).advise(
            "compare the name and every group with the card; if the card was made on the night, scan its code, or use \
             `tally key from-card` with --key-id",
));
    }
    let question = "this key is not in the bundle; the key id on the card";
    check_id(&key, output::ask_text(question, parse_id)?)?;
    Ok(key)
}

/// Fails if a typed key does not have the id that is printed on its card.
pub(crate) fn check_id(key: &SignerKey, printed_id: KeyId) -> CliResult<()> {
    let typed_id = key.verifier().id();
    if typed_id == printed_id {
        return Ok(());
    }
    let why = format!("what was typed has the key id {typed_id}, the card {printed_id}");
    Err(CliError::usage("this is not the card's key")
        .why(why)
        .advise("compare the name and every group with the card"))
}

/// Completes the name of a key. People may give all of it, `P-0001/b`, `hq/operator-1`, or only a unit for its chair.
fn full_name(election: &Election, short_name: &str) -> CliResult<KeyName> {
    let prefix = format!("{}/", election.id());
    let name = match (short_name.starts_with(&prefix), short_name.contains('/')) {
        (true, _) => short_name.to_owned(),
        (false, true) => format!("{prefix}{short_name}"),
        (false, false) => format!("{prefix}{short_name}/a"),
    };
    let what = format!("`{short_name}` is not the name of a card");
    KeyName::parse(&name)
        .or_fail(Exit::Usage, what)
        .advise("give the name on the card, or only the precinct for the chair's card")
}

/// Asks for each group until it is valid, so a misread group is corrected immediately. A scanner or a person may type
/// the whole code at the prompt for the first group.
fn ask_chunks(echo: bool) -> CliResult<String> {
    let is_whole_card =
        |input: &str| chair::secret_key_in(input).is_some() || input.split_whitespace().count() > 5;
    let mut chunks: Vec<String> = Vec::new();
    // The first group determines how many groups follow.
    let mut form = None;
    while chunks.len() < form.map_or(1, CardForm::chunk_count) {
        let number = chunks.len().saturating_add(1);
        let prompt = match form {
            Some(form) => format!("group {number} of {}", form.chunk_count()),
            None => "group 1".to_owned(),
        };
        let validate = move |input: &String| match form {
            Some(form) => form.check_chunk(number, input),
            None if is_whole_card(input) => Ok(()),
            None => CardForm::from_first_chunk(input).map(drop),
        };
        let input = if echo {
            let input = dialoguer::Input::new().with_prompt(prompt);
            input.validate_with(validate).interact_text()
        } else {
            let password = dialoguer::Password::new().with_prompt(prompt);
            password.validate_with(validate).interact()
        };
        let input = input.map_err(unanswered_failure)?;
        if is_whole_card(&input) {
            return Ok(input);
        }
        form = form.or_else(|| CardForm::from_first_chunk(&input).ok());
        chunks.push(input);
    }
    Ok(chunks.join(" "))
}

pub(crate) fn parse_id(text: &str) -> Result<KeyId, &'static str> {
    KeyId::parse(text).ok_or("a key id is 8 of 0-9 and a-f")
}
