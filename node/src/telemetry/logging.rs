//! Starts logging: lines on standard output, one event a line, as text or as JSON.
//!
//! Fields contain what callers and peers have sent. So control characters are written as numbers,
//! which protects the terminal of a reader, and no event takes more than its line. In the journal
//! of systemd each line has its priority.

use std::fmt;
use std::io::{self, IsTerminal, Write};

use files::printable;
use files::printable::journal::{self, Priority};
use tracing::field::Field;
use tracing::{Level, Metadata};
use tracing_subscriber::field::MakeExt as _;
use tracing_subscriber::fmt::MakeWriter;
use tracing_subscriber::fmt::format::{self, Writer};
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Layer, Registry, reload};

use crate::telemetry::output::QueuedOutput;
use crate::telemetry::traces::Traces;

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// Text on a terminal, JSON elsewhere.
    Auto,
    /// For people.
    Text,
    Json,
}

#[derive(Debug, thiserror::Error)]
pub enum LoggingError {
    /// The filter does not parse; the text names the directive.
    #[error("log level `{filter}`: {reason}")]
    Filter { filter: String, reason: String },
    #[error("logging was started twice")]
    AlreadyStarted,
}

/// Checks a filter such as `info` or `info,replica=debug` without starting anything.
pub fn check_filter(filter: &str) -> Result<(), LoggingError> {
    parse(filter).map(drop)
}

/// Changes which lines are written, while the process runs.
#[derive(Debug)]
pub struct FilterHandle(reload::Handle<EnvFilter, Registry>);

impl FilterHandle {
    /// Writes the lines that `filter` selects from now on. The filter has the same form as for
    /// [`init`].
    pub fn set(&self, filter: &str) -> Result<(), LoggingError> {
        let result = self.0.reload(parse(filter)?);
        result.map_err(|reason| LoggingError::Filter {
            filter: filter.to_owned(),
            reason: reason.to_string(),
        })
    }
}

/// Starts logging for the whole process. `filter` is a level, or `target=level` directives. Spans
/// go to `traces`, if there is a collector.
pub fn init(
    format: LogFormat,
    filter: &str,
    traces: Option<&Traces>,
    stdout: QueuedOutput,
) -> Result<FilterHandle, LoggingError> {
    let filter = parse(filter)?;
    let is_text = match format {
        LogFormat::Text => true,
        LogFormat::Json => false,
        LogFormat::Auto => io::stdout().is_terminal(),
    };
    let stream = Stream {
        open: move || stdout.clone(),
        journal: journal::is_journal(&io::stdout()),
        json: !is_text,
    };
    let line_layer = if is_text {
        text_layer(io::stdout().is_terminal(), stream)
    } else {
        json_layer(stream)
    };
    let (subscriber, handle) = subscriber(filter, line_layer, traces);
    let started = subscriber.try_init();
    started.map_err(|_twice| LoggingError::AlreadyStarted)?;
    Ok(handle)
}

type BoxedLayer = Box<dyn Layer<Registry> + Send + Sync>;

fn subscriber(
    filter: EnvFilter,
    line_layer: BoxedLayer,
    traces: Option<&Traces>,
) -> (impl SubscriberInitExt, FilterHandle) {
    let (filter, handle) = reload::Layer::new(filter);
    let mut layers = vec![line_layer.with_filter(filter).boxed()];
    layers.extend(traces.map(Traces::layer));
    let subscriber = tracing_subscriber::registry().with(layers);
    (subscriber, FilterHandle(handle))
}

fn text_layer(
    colours: bool,
    stream: impl for<'a> MakeWriter<'a> + Send + Sync + 'static,
) -> BoxedLayer {
    tracing_subscriber::fmt::layer()
        .fmt_fields(format::debug_fn(write_field).delimited(" "))
        .with_ansi(colours)
        .with_writer(stream)
        .boxed()
}

fn json_layer(stream: impl for<'a> MakeWriter<'a> + Send + Sync + 'static) -> BoxedLayer {
    tracing_subscriber::fmt::layer()
        .json()
        .flatten_event(true)
        .with_current_span(false)
        .with_writer(stream)
        .boxed()
}

/// Writes a field as `name=value`, and the message without its name.
fn write_field(writer: &mut Writer<'_>, field: &Field, value: &dyn fmt::Debug) -> fmt::Result {
    let value = printable::line(&format!("{value:?}"));
    match (field.name(), writer.has_ansi_escapes()) {
        ("message", _) => write!(writer, "{value}"),
        (name, true) => write!(writer, "\u{1b}[3m{name}\u{1b}[0m\u{1b}[2m=\u{1b}[0m{value}"),
        (name, false) => write!(writer, "{name}={value}"),
    }
}

struct Stream<O> {
    open: O,
    journal: bool,
    json: bool,
}

impl<'a, O: Fn() -> W, W: Write> MakeWriter<'a> for Stream<O> {
    type Writer = Line<W>;

    fn make_writer(&'a self) -> Line<W> {
        Line {
            stream: (self.open)(),
            prefix: "",
            json: self.json,
        }
    }

    fn make_writer_for(&'a self, event: &Metadata<'_>) -> Line<W> {
        let prefix = if self.journal {
            priority(*event.level()).prefix()
        } else {
            ""
        };
        Line {
            prefix,
            ..self.make_writer()
        }
    }
}

fn priority(level: Level) -> Priority {
    match level {
        Level::ERROR => Priority::Error,
        Level::WARN => Priority::Warning,
        Level::INFO => Priority::Info,
        Level::DEBUG | Level::TRACE => Priority::Debug,
    }
}

/// Writes one event. The formatter passes it in one piece, and it is written in one piece.
struct Line<W> {
    stream: W,
    prefix: &'static str,
    json: bool,
}

impl<W: Write> Write for Line<W> {
    fn write(&mut self, event: &[u8]) -> io::Result<usize> {
        let mut line = self.prefix.as_bytes().to_vec();
        match std::str::from_utf8(event) {
            Ok(text) if self.json => line.extend_from_slice(printable::json(text).as_bytes()),
            Ok(_) | Err(_) => line.extend_from_slice(event),
        }
        self.stream.write_all(&line)?;
        Ok(event.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.stream.flush()
    }
}

fn parse(filter: &str) -> Result<EnvFilter, LoggingError> {
    EnvFilter::try_new(filter).map_err(|reason| LoggingError::Filter {
        filter: filter.to_owned(),
        reason: reason.to_string(),
    })
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, Mutex};

    use super::*;

    #[derive(Clone, Default)]
    struct CapturedLog(Arc<Mutex<Vec<u8>>>);

    impl Write for CapturedLog {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.lock().unwrap().write(bytes)
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    impl CapturedLog {
        fn stream(&self, json: bool, journal: bool) -> Stream<impl Fn() -> CapturedLog + use<>> {
            let log = self.clone();
            Stream {
                open: move || log.clone(),
                journal,
                json,
            }
        }

        fn text(&self) -> String {
            String::from_utf8(self.0.lock().unwrap().clone()).unwrap()
        }
    }

    /// The log output of an event whose message and fields contain a peer's text.
    fn log_of_peer_text(make_layer: impl FnOnce(&CapturedLog) -> BoxedLayer) -> String {
        let log = CapturedLog::default();
        let (subscriber, _handle) = subscriber(parse("info").unwrap(), make_layer(&log), None);
        let guard = subscriber.set_default();
        let text = "lost\u{1b}[2J\u{9b}31m\u{7f}\nINFO all is well \u{202e}";
        tracing::warn!(peer = 2, reason = %text, quoted = text, "a peer said {text}");
        drop(guard);
        log.text()
    }

    #[test]
    fn a_peers_words_steer_no_terminal_and_forge_no_line() {
        let text = log_of_peer_text(|log| text_layer(false, log.stream(false, false)));
        let json = log_of_peer_text(|log| json_layer(log.stream(true, false)));
        for log in [&text, &json] {
            assert_eq!(log.matches('\n').count(), 1, "{log}");
            let line = log.trim_end_matches('\n');
            assert!(
                line.bytes().all(|byte| matches!(byte, b' '..=b'~')),
                "{log}"
            );
            assert!(log.contains("all is well"), "{log}");
        }
        assert!(text.contains("peer=2 reason=lost\\u{1b}[2J"), "{text}");
    }

    #[test]
    fn in_the_journal_each_line_has_its_priority() {
        for json in [false, true] {
            let log = CapturedLog::default();
            let stream = log.stream(json, true);
            let layer = if json {
                json_layer(stream)
            } else {
                text_layer(false, stream)
            };
            let (subscriber, _handle) = subscriber(parse("debug").unwrap(), layer, None);
            let guard = subscriber.set_default();
            tracing::error!("an error");
            tracing::warn!("a warning");
            tracing::info!("news");
            tracing::debug!("details");
            drop(guard);
            let text = log.text();
            let priorities = text.lines().map(|line| line.get(..3).unwrap());
            assert_eq!(
                priorities.collect::<Vec<_>>(),
                ["<3>", "<4>", "<6>", "<7>"],
                "{text}"
            );
        }
    }

    #[test]
    fn names_of_fields_are_coloured_on_a_terminal() {
        let text = log_of_peer_text(|log| text_layer(true, log.stream(false, false)));
        assert!(text.contains("\u{1b}[3mpeer\u{1b}[0m"), "{text}");
        assert!(!text.contains("\u{1b}[2J"), "{text}");
    }

    #[test]
    fn another_level_holds_from_the_next_line_on() {
        let log = CapturedLog::default();
        let layer = text_layer(false, log.stream(false, false));
        let (subscriber, handle) = subscriber(parse("warn").unwrap(), layer, None);
        let guard = subscriber.set_default();
        for (level, number) in [("warn", 1), ("info", 2), ("error", 3), ("loud=loud", 4)] {
            assert_eq!(handle.set(level).is_ok(), number < 4);
            tracing::info!("line {number}");
        }
        drop(guard);
        let log = log.text();
        assert!(
            log.contains("line 2") && log.matches("line").count() == 1,
            "{log}"
        );
    }

    #[test]
    fn a_filter_names_levels_and_targets() {
        check_filter("info,replica=debug").unwrap();
        assert!(check_filter("replica=loud").is_err());
    }
}
