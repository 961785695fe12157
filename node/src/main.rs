//! `tally-node`: the program that runs one node of a cluster. The code follows the order of start-up: options,
//! configuration, logging, node, wait, drain.

use std::io::Write;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use clap::Parser;
use files::keyfile;
use files::printable::journal::{self, Priority};
use node::config::Config;
use node::process::installation::SavedBuilds;
use node::start::service_manager;
use node::telemetry::logging::{self, FilterHandle};
use node::telemetry::output::QueuedOutput;
use node::telemetry::traces::Traces;
use node::{NodeError, RunningNode};
use tokio::signal::unix::{SignalKind, signal};

/// Each report allocates and frees thousands of small objects on several threads. The system's allocator takes a
/// tenth more processor time for that.
#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

/// Run one node of a Tally cluster. The nodes record signed reports together and issue receipts that anyone can
/// check.
///
/// The node runs until it receives SIGTERM or SIGINT. It then hands over leadership, finishes the calls in progress
/// and flushes its disk. SIGHUP reloads the certificates, reopens `log.trace` and applies `log.level` from the
/// configuration. Changed certificate files are also reloaded automatically after some seconds.
#[derive(Debug, Parser)]
#[command(version = files::VERSION, name = "tally-node", after_help = EXIT_CODES)]
struct Options {
    /// The node's configuration, a TOML file. `configuration.md` in `/usr/share/doc/tally` describes every setting.
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Check the configuration with the keys and certificates that it names, then exit.
    #[arg(long)]
    check: bool,
    /// Start although a power failure tore the end of the log, without asking the other nodes. Applies to this start
    /// only.
    ///
    /// Use it only if the other nodes are permanently lost or their logs are torn as well. The data at the torn end
    /// may be lost; `recovery.md` in `/usr/share/doc/tally` says what it can be.
    #[arg(long)]
    accept_torn_log: bool,
}

const EXIT_CODES: &str = "\
Exit codes:
  0   stopped by a signal
  64  the configuration, a key file or a certificate cannot be used
  70  the node failed while running: consensus stopped, or a bug in the program
  73  a port or the data directory is in use
  74  the disk failed, at the start or later; nothing was acknowledged after that
  75  start other nodes first: the state is missing, or a power failure tore the end of the log
  78  data directory, key or database damaged or another node's, or a freeze excludes this build
A message on standard error says what to do.";

/// Applies unless the configuration overrides it. The consensus library logs every heartbeat that a dead node does
/// not answer; this program logs the failure once.
const BASE_LOG_FILTER: &str = "openraft=error";

/// Threads that serve calls. Small machines have two cores, and each thread costs memory.
const WORKER_THREADS: usize = 2;

const READER_THREADS: usize = 16;

/// How long the last threads may take to end. The process waits for them: a thread that still reads the database
/// during process exit aborts the process.
const SHUTDOWN_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(5);

fn main() -> ExitCode {
    let options = match Options::try_parse() {
        Ok(options) => options,
        Err(error) => {
            let _ = error.print();
            let asked_for_help = !error.use_stderr();
            return ExitCode::from(if asked_for_help { 0 } else { USAGE_EXIT_CODE });
        }
    };
    match run(&options) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            if let NodeError::BuildNotAllowed { build, allowed } = &error {
                run_allowed_build(build, allowed);
            }
            print_error(Priority::Error, &error.to_string());
            if !options.check {
                service_manager::notify_status(&error.to_string());
            }
            ExitCode::from(error.exit_code())
        }
    }
}

/// Tells a kept program how many programs ran before it in this process. Two are enough for a freeze that is lifted
/// while the node starts. The limit ends a loop between programs that exclude each other.
const EXEC_COUNT_VAR: &str = "TALLY_NODE_PROGRAMS_BEFORE";
const MAX_EXECS: u32 = 2;

/// Replaces this process with the kept program of an allowed build. Returns if there is none.
fn run_allowed_build(installed_build: &str, allowed: &[String]) {
    let exec_count = std::env::var(EXEC_COUNT_VAR).ok();
    let exec_count: u32 = exec_count.and_then(|count| count.parse().ok()).unwrap_or(0);
    let saved = SavedBuilds::for_this_program().and_then(|saved| saved.program_of(allowed));
    let Some(program) = saved.filter(|_| exec_count < MAX_EXECS) else {
        return;
    };
    let message = format!(
        "the cluster is frozen at {}, so this node runs `{}` instead of the installed build {installed_build}",
        allowed.join(" and "),
        program.display()
    );
    print_error(Priority::Warning, &message);
    service_manager::notify_exec(&message);
    let exec_error = Command::new(&program)
        .arg0("tally-node")
        .args(std::env::args_os().skip(1))
        .env(EXEC_COUNT_VAR, exec_count.saturating_add(1).to_string())
        .exec();
    let message = format!("cannot run `{}`: {exec_error}", program.display());
    print_error(Priority::Error, &message);
}

/// Writes one line to standard error, which may be the journal. The process must end even if that is not read.
fn print_error(priority: Priority, text: &str) {
    let stderr = std::io::stderr();
    let prefix = if journal::is_journal(&stderr) {
        priority.prefix()
    } else {
        ""
    };
    let line = format!("{prefix}tally-node: {text}\n");
    let _ = match QueuedOutput::start(stderr) {
        Ok(mut queued) => queued.write_all(line.as_bytes()).map(|()| queued.finish()),
        Err(_no_thread) => std::io::stderr().write_all(line.as_bytes()),
    };
}

/// `EX_USAGE` of `sysexits.h`.
const USAGE_EXIT_CODE: u8 = 64;

fn run(options: &Options) -> Result<(), NodeError> {
    let mut config = Config::load(&options.config)?;
    if config.keys.passphrase_file.is_none() {
        config.keys.passphrase_file = keyfile::credential_file();
    }
    config.accept_torn_log = options.accept_torn_log;
    if options.check {
        return node::check(&config);
    }
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(WORKER_THREADS)
        .max_blocking_threads(READER_THREADS)
        .enable_all()
        .build()
        .map_err(|error| NodeError::system("start the runtime", error))?;
    let traces = runtime.block_on(async { start_traces(&config) })?;
    let stdout = QueuedOutput::start(std::io::stdout());
    let stdout = stdout.map_err(|error| NodeError::system("start logging", error))?;
    let filter = filter_directives(&config);
    let log_filter = logging::init(config.log.format, &filter, traces.as_ref(), stdout.clone())
        .map_err(|error| NodeError::system("start logging", error))?;
    let reload = || set_level(&log_filter, &options.config);
    let result = runtime.block_on(run_node(config, reload));
    if let Some(traces) = traces {
        traces.end();
    }
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    stdout.finish();
    result
}

async fn run_node(config: Config, reload_level: impl Fn()) -> Result<(), NodeError> {
    let listen =
        |kind| signal(kind).map_err(|error| NodeError::system("listen for signals", error));
    let mut terminate = listen(SignalKind::terminate())?;
    let mut interrupt = listen(SignalKind::interrupt())?;
    let mut reload = listen(SignalKind::hangup())?;
    service_manager::notify_status("opening the data directory");
    let node = RunningNode::start(config).await?;
    service_manager::notify_ready();
    let mut notify_loop = service_manager::keep_notifying(&node);
    let failure = loop {
        tokio::select! {
            _ = terminate.recv() => break None,
            _ = interrupt.recv() => break None,
            Some(()) = reload.recv() => {
                reload_level();
                node.reload();
            }
            () = &mut notify_loop => {}
            // No orderly stop: a failed node must not pass on its state.
            error = node.wait_for_failure() => break Some(error),
        }
    };
    drop(notify_loop);
    service_manager::notify_stopping();
    if let Some(error) = failure {
        node.abandon().await;
        return Err(error);
    }
    node.stop().await;
    Ok(())
}

/// Starts sending traces to the configured collector, if there is one.
fn start_traces(config: &Config) -> Result<Option<Traces>, NodeError> {
    let collector = config.log.collector.as_ref();
    let traces = collector.map(|url| Traces::start(&url.to_string(), &config.id, files::VERSION));
    let traces = traces.transpose();
    traces.map_err(|error| NodeError::system("set up tracing", error))
}

fn filter_directives(config: &Config) -> String {
    format!("{BASE_LOG_FILTER},{}", config.log.level)
}

/// Applies the log level from the configuration file. Other changes in the file need a restart.
fn set_level(log_filter: &FilterHandle, file: &Path) {
    let config = match Config::load(file) {
        Ok(config) => config,
        Err(error) => return tracing::error!(%error, "the log level is unchanged"),
    };
    match log_filter.set(&filter_directives(&config)) {
        Ok(()) => tracing::info!(level = config.log.level, "the log level was reloaded"),
        Err(error) => tracing::error!(%error, "the log level is unchanged"),
    }
}
