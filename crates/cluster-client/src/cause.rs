//! Explains in one sentence why a call failed.
//!
//! Libraries wrap the cause in layers that only say that something failed. A wrong clock looks like a bad
//! certificate, and only the machine's owner can tell the two apart, so the sentence gives both times.

use std::error::Error;
use std::io;
use std::iter::successors;

use files::dates::timestamp;
use files::printable;
use rustls::CertificateError;
use rustls::pki_types::UnixTime;
use tlog::UnixSeconds;

const MAX_CHARS: usize = 500;

/// A node's text, made safe to show: on one line, and not longer than the nodes' own sentences are.
pub fn sanitise(text: &str) -> String {
    let line = printable::line(text);
    if line.chars().count() <= MAX_CHARS {
        return line;
    }
    line.chars().take(MAX_CHARS).chain(['\u{2026}']).collect()
}

/// An error and all its sources, each once.
pub fn causes(error: &dyn Error) -> Vec<String> {
    let mut causes = vec![error.to_string()];
    causes.extend(successors(error.source(), |&it| it.source()).map(ToString::to_string));
    causes.dedup();
    causes
}

pub fn root_cause(error: &(dyn Error + 'static)) -> String {
    let chain = || successors(Some(error), |&it| it.source());
    let sentence = chain()
        .filter_map(certificate_error)
        .find_map(explain_validity);
    sentence.unwrap_or_else(|| sanitise(&chain().last().unwrap_or(error).to_string()))
}

/// The fault of a certificate, if that is the error. An I/O error has it inside, not among its sources.
fn certificate_error<'e>(error: &'e (dyn Error + 'static)) -> Option<&'e CertificateError> {
    let io_error = error.downcast_ref::<io::Error>();
    let tls = match io_error.and_then(io::Error::get_ref) {
        Some(inner) => inner.downcast_ref::<rustls::Error>(),
        None => error.downcast_ref::<rustls::Error>(),
    };
    let rustls::Error::InvalidCertificate(fault) = tls? else {
        return None;
    };
    Some(fault)
}

/// The sentence for a certificate outside its time.
fn explain_validity(fault: &CertificateError) -> Option<String> {
    if let CertificateError::NotValidYetContext { time, not_before } = fault {
        return Some(format!(
            "this machine's clock says {}, and the node's certificate begins on {}: set the clock",
            format_time(*time),
            format_time(*not_before)
        ));
    }
    let CertificateError::ExpiredContext { time, not_after } = fault else {
        return None;
    };
    Some(format!(
        "this machine's clock says {}, and the node's certificate ended on {}: set the clock, or have \
         the certificate renewed if the clock is right",
        format_time(*time),
        format_time(*not_after)
    ))
}

fn format_time(time: UnixTime) -> String {
    let time = timestamp(UnixSeconds::new(time.as_secs()));
    time.strftime("%Y-%m-%d %H:%M UTC").to_string()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// An error as the transports wrap them.
    #[derive(Debug, thiserror::Error)]
    #[error("transport error")]
    struct Wrapped(#[source] io::Error);

    fn wrapped(fault: CertificateError) -> Wrapped {
        Wrapped(io::Error::other(rustls::Error::InvalidCertificate(fault)))
    }

    fn at(seconds: u64) -> UnixTime {
        UnixTime::since_unix_epoch(Duration::from_secs(seconds))
    }

    #[test]
    fn a_clock_that_is_a_year_off_is_named_with_both_times() {
        let clock_behind = wrapped(CertificateError::NotValidYetContext {
            time: at(1_549_224_000),
            not_before: at(1_580_760_000),
        });
        assert_eq!(
            root_cause(&clock_behind),
            "this machine's clock says 2019-02-03 20:00 UTC, and the node's certificate begins on \
             2020-02-03 20:00 UTC: set the clock"
        );
        let clock_ahead = wrapped(CertificateError::ExpiredContext {
            time: at(1_612_382_400),
            not_after: at(1_583_020_800),
        });
        let sentence = root_cause(&clock_ahead);
        assert!(sentence.contains("2021-02-03 20:00 UTC") && sentence.contains("2020-03-01"));
        assert!(sentence.contains("set the clock"), "{sentence}");
    }

    #[test]
    fn said_cuts_a_nodes_text_to_one_printable_line() {
        let words = format!("no\u{1b}[2J\nReceived. {}", "a".repeat(9_000));
        let clean_text = sanitise(&words);
        assert!(
            clean_text.starts_with("no\\u{1b}[2J Received. aaa"),
            "{clean_text}"
        );
        assert!(clean_text.chars().count() <= MAX_CHARS + 1);
    }
}
