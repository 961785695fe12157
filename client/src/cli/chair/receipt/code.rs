//! `tally receipt code`: prints the code of a receipt to read aloud, and compares it with a code that was heard.

use std::path::PathBuf;

use clap::Args;
use receipt::ShortCode;
use serde::Serialize;

use crate::cli::shared::{Advise, CliError, CliResult, Exit, Joined, OrFail, Output};

/// Print the code of a receipt to read aloud, or compare it with a code that you heard.
#[derive(Debug, Args)]
#[command(after_help = "\
The code identifies the report and detects misread letters; it is not a proof. Headquarters reads
the code of the report in the log aloud; the chair compares it with --heard.

Examples:
  tally receipt code P-0001.receipt
  tally receipt code P-0001.receipt --heard 'g2hp yxpc v819 bhs9 fa'")]
pub(crate) struct Code {
    /// A receipt file, in any form.
    file: PathBuf,
    /// The code that the other person read aloud.
    #[arg(long, value_name = "CODE")]
    heard: Option<String>,
}

#[derive(Serialize)]
struct SpelledCode<'a> {
    aloud: &'a [String],
    code: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    matches: Option<bool>,
}

impl Code {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let code = super::read_any_form(&self.file)?.short_code();
        if let Some(heard_code) = &self.heard {
            compare(&code, heard_code)?;
        }
        let code = code.to_string();
        let spellings: Vec<String> = code.split('-').map(spell_chunk).collect();
        let matches = self.heard.as_ref().map(|_| true);
        let answer = SpelledCode {
            aloud: &spellings,
            code: &code,
            matches,
        };
        output.print_result("tally.receipt-code/v1", &answer, || match matches {
            Some(_) => format!("{code}: the code that you heard is the same"),
            None => format!("{code}\n{}", spellings.join("\n")),
        })
    }
}

/// Compares a code with the one that was heard; the failure names the group that differs.
fn compare(code: &ShortCode, heard_code: &str) -> CliResult<()> {
    let other = ShortCode::parse(heard_code)
        .or_fail(Exit::Usage, "the code that you heard is not valid")
        .advise("ask for it again, group by group")?;
    if other == *code {
        return Ok(());
    }
    let own_code = code.to_string();
    let other = other.to_string();
    let mut chunks = own_code.split('-').zip(other.split('-')).zip(1..);
    let mismatch = chunks.find(|((own_code, other), _)| own_code != other);
    let difference = mismatch.map_or_else(String::new, |((own_code, other), number)| {
        format!("group {number} is {own_code} here and {other} there")
    });
    let what = "the code that you heard belongs to another report";
    let advice = "the other person has another report or other figures: ask them to check";
    Err(CliError::invalid(what).why(difference).advise(advice))
}

/// A group of a code in the ICAO spelling alphabet, which is clear on the telephone.
fn spell_chunk(chunk: &str) -> String {
    format!("{chunk}  {}", chunk.chars().map(spelling).joined(" "))
}

fn spelling(symbol: char) -> &'static str {
    const SYMBOLS: &str = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
    const WORDS: &str = "zero one two three four five six seven eight nine alfa bravo charlie delta echo foxtrot golf \
        hotel juliett kilo mike november papa quebec romeo sierra tango victor whiskey x-ray yankee zulu";
    let word = SYMBOLS.find(symbol).and_then(|it| WORDS.split(' ').nth(it));
    word.unwrap_or("?")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code() -> ShortCode {
        ShortCode::parse("G2HP-YXPC-V819-BHS9-FA").unwrap()
    }

    #[test]
    fn every_symbol_of_a_code_has_a_word() {
        for symbol in "0123456789ABCDEFGHJKMNPQRSTVWXYZ".chars() {
            assert_ne!(spelling(symbol), "?", "{symbol}");
        }
        assert_eq!(spell_chunk("G2HP"), "G2HP  golf two hotel papa");
        assert_eq!(spell_chunk("9AZ"), "9AZ  nine alfa zulu");
    }

    #[test]
    fn compare_checks_a_code_group_by_group() {
        compare(&code(), "g2hp yxpc v8i9 bhs9 fa").unwrap();
        let misread = compare(&code(), "G2HP-YXPC-V819-BHS9-FB").unwrap_err();
        assert_eq!(misread.exit, Exit::Usage);
        let other = ShortCode::of(&tlog::sha256(b"another")).to_string();
        let refused = compare(&code(), &other).unwrap_err();
        assert_eq!(refused.exit, Exit::Invalid);
        assert!(refused.to_string().contains("group 1 is G2HP here"));
    }
}
