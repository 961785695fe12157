//! Takes each message apart in a separate process, because strangers write the messages. A message that
//! ends this process, or keeps it busy for too long, loses its own photographs and harms no other
//! message.
//!
//! ```text
//! in   the message
//! out  JSON of ReaderOutput LF, then its images one after the other
//! ```

use std::io::{self, Read, Write};
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use caucus::Roster;
use headquarters::Mail;
use serde::{Deserialize, Serialize};
use tokio::io::AsyncWriteExt as _;
use tokio::process::Command;
use tokio::time::timeout;

use super::mail::{ParsedMail, guess_unit, parse_message, unreadable_mail};

/// This program. The path stays valid if a new version replaces the program's file.
const THIS_PROGRAM: &str = "/proc/self/exe";

/// The arguments that start the reader: a hidden command.
const READER_ARGS: [&str; 2] = ["headquarters", "read-message"];

/// How long one message may take: a dozen large photographs take a few seconds.
const READER_TIMEOUT: Duration = Duration::from_mins(2);

const CRASH_REMARK: &str =
    "this message crashed or blocked the program that reads it; open it in the mailbox, with care";

#[derive(Serialize, Deserialize)]
struct ReaderOutput {
    mail: Mail,
    /// The words from which the precinct is guessed.
    words: String,
}

/// Takes a message apart. If the message ends its reader, the result is an item without photographs and
/// with a remark.
/// After an error the message can be tried again: the reader could not be started, or was told to end.
pub async fn parse_mail(raw: &[u8], roster: &Roster) -> io::Result<ParsedMail> {
    let mut reader = Command::new(THIS_PROGRAM);
    reader.args(READER_ARGS);
    run_reader(reader, READER_TIMEOUT, raw, roster).await
}

async fn run_reader(
    mut reader: Command,
    time_limit: Duration,
    raw: &[u8],
    roster: &Roster,
) -> io::Result<ParsedMail> {
    let mut reader = reader
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .kill_on_drop(true)
        .spawn()?;
    let input = reader.stdin.take();
    let write_input = async move {
        if let Some(mut input) = input {
            // A reader that has ended does not accept the rest.
            let _ = input.write_all(raw).await;
        }
    };
    let wait_for_output = async { tokio::join!(write_input, reader.wait_with_output()).1 };
    if let Ok(output) = timeout(time_limit, wait_for_output).await {
        let output = output?;
        if was_terminated(output.status) {
            return Err(io::Error::from(io::ErrorKind::Interrupted));
        }
        if output.status.success()
            && let Some((mut parsed, words)) = parse_output(&output.stdout)
        {
            parsed.mail.unit = guess_unit(&words, roster);
            return Ok(parsed);
        }
    }
    let mut parsed = unreadable_mail(raw);
    parsed.mail.remarks = vec![CRASH_REMARK.to_owned()];
    Ok(parsed)
}

/// Runs the reader: takes the message in `input` apart and writes the result to `output`.
pub fn serve(mut input: impl Read, mut output: impl Write) -> io::Result<()> {
    // If memory runs out, the kernel should end this process first.
    let _ = std::fs::write("/proc/self/oom_score_adj", "1000");
    let mut raw = Vec::new();
    input.read_to_end(&mut raw)?;
    let (ParsedMail { mail, images }, words) = parse_message(&raw);
    serde_json::to_writer(&mut output, &ReaderOutput { mail, words })?;
    output.write_all(b"\n")?;
    for image in images {
        output.write_all(&image)?;
    }
    output.flush()
}

fn parse_output(output: &[u8]) -> Option<(ParsedMail, String)> {
    let end = output.iter().position(|byte| *byte == b'\n')?;
    let (json, mut rest) = output.split_at_checked(end)?;
    let ReaderOutput { mail, words } = serde_json::from_slice(json).ok()?;
    rest = rest.strip_prefix(b"\n")?;
    let mut images = Vec::with_capacity(mail.images.len());
    for entry in &mail.images {
        let (image, later_images) = rest.split_at_checked(usize::try_from(entry.bytes).ok()?)?;
        images.push(image.to_vec());
        rest = later_images;
    }
    Some((ParsedMail { mail, images }, words))
}

/// Whether the reader was told to end. An operator who stops the service stops the reader too, which is
/// not the message's fault.
fn was_terminated(status: ExitStatus) -> bool {
    use std::os::unix::process::ExitStatusExt as _;
    const SIGINT: i32 = 2;
    const SIGTERM: i32 = 15;
    matches!(status.signal(), Some(SIGINT | SIGTERM))
}

#[cfg(test)]
mod tests {
    use testkit::Night;

    use super::*;

    /// The result for a message whose reader runs this shell script.
    async fn parse_with_script(script: &str) -> io::Result<ParsedMail> {
        let mut shell = Command::new("sh");
        shell.args(["-c", script]);
        let time_limit = Duration::from_millis(500);
        run_reader(
            shell,
            time_limit,
            b"Subject: hello\r\n\r\n",
            &Night::small(4).roster,
        )
        .await
    }

    #[tokio::test]
    async fn a_message_that_its_reader_does_not_survive_is_an_item_that_says_so() {
        for script in [
            "kill -SEGV $$",
            "kill -KILL $$",
            "exit 1",
            "sleep 60",
            "echo no answer",
            "true",
        ] {
            let parsed = parse_with_script(script).await.unwrap();
            assert_eq!(parsed.mail.remarks, [CRASH_REMARK], "{script}");
            assert!(parsed.images.is_empty());
        }
    }

    #[tokio::test]
    async fn a_reader_that_was_told_to_end_says_nothing_about_the_message() {
        for signal in ["INT", "TERM"] {
            let stopped = parse_with_script(&format!("kill -{signal} $$")).await;
            assert!(stopped.is_err(), "{signal}");
        }
    }

    #[test]
    fn serve_writes_the_parsed_message() {
        let raw = b"From: ana@example.org\r\nSubject: our sheet\r\n\r\nhello";
        let mut output = Vec::new();
        serve(&raw[..], &mut output).unwrap();
        assert_eq!(parse_output(&output), Some(parse_message(raw)));
        assert_eq!(parse_output(&output[..output.len() / 2]), None);
    }
}
