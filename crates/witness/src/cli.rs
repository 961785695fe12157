//! The command line of `tally-witness`.

use std::ffi::OsString;
use std::io::Write as _;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use clap::Parser;
use cluster_client::bundle::{self, FetchError};
use cluster_client::cause::causes;
use cluster_client::connection::{self, Connections, NodeAddress};
use files::printable;
use files::printable::journal::{self, Priority};
use receipt::{BundleError, Election, Fingerprint};
use tlog::{KeyName, Origin};
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};

use super::http::router;
use super::memory::{Memory, MemoryError};
use super::pin::FollowedLog;

/// How often the bundle is read again, so that a new manifest is followed.
const RELOAD_INTERVAL: Duration = Duration::from_secs(30);

/// Cosigns an election's log from outside the cluster.
#[derive(Debug, Parser)]
#[command(
    name = "tally-witness",
    version = files::VERSION,
    after_help = "\
The manifest names the witness's key, so make the key before the manifest: --make-key makes it for a
log of that name and prints its public half. Keep the folder of --state, never restore it from a
backup, and use one folder for each log: a key whose memory is lost could sign two histories, so the
witness refuses to start with it.

Examples:
  tally-witness --make-key tally.example/caucus --name campaign-a.example/witness --state witness
  tally-witness --bundle night/bundle --fingerprint CODE \\
      --state witness --listen 127.0.0.1:7400"
)]
struct Args {
    /// Folder of the election bundle.
    #[arg(long, value_name = "DIR", required_unless_present_any = ["node", "make_key"])]
    bundle: Option<PathBuf>,
    /// A node to fetch the bundle from; repeat for more.
    #[arg(long, value_name = "URL", requires = "ca", conflicts_with = "bundle")]
    node: Vec<NodeAddress>,
    /// Certificate of the authority that signed the nodes' certificates.
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// The election's fingerprint as published.
    #[arg(long, value_name = "CODE", value_parser = Fingerprint::parse, required_unless_present = "make_key")]
    fingerprint: Option<Fingerprint>,
    /// Make the key for a log of this name, print its public half, and end.
    #[arg(long, value_name = "ORIGIN", value_parser = Origin::parse_election, conflicts_with_all = ["bundle", "node", "listen"])]
    make_key: Option<Origin>,
    /// Folder with the witness's key and memory.
    #[arg(long, value_name = "DIR")]
    state: PathBuf,
    /// Where to listen. Put a proxy with TLS before it unless the cluster is on this machine.
    #[arg(long, value_name = "IP:PORT", required_unless_present = "make_key")]
    listen: Option<SocketAddr>,
    /// Name of the key; used on the first start only.
    #[arg(long, value_name = "NAME", default_value = "witness", value_parser = KeyName::parse)]
    name: KeyName,
}

#[derive(Debug, thiserror::Error)]
enum StartFailure {
    #[error("read `{0}`")]
    Read(PathBuf, #[source] std::io::Error),
    #[error("set up the connection to the nodes")]
    Connect(#[from] connection::Error),
    #[error("open the election: compare the fingerprint with the one published")]
    Election(#[from] BundleError),
    #[error("fetch the election from a node")]
    Fetch(#[from] FetchError),
    #[error("open the witness's memory in `{0}`")]
    Memory(PathBuf, #[source] MemoryError),
    #[error("serve at {0}")]
    Serve(SocketAddr, #[source] std::io::Error),
    #[error("start the program")]
    Start(#[source] std::io::Error),
}

/// Runs `tally-witness` with these arguments until it is interrupted.
pub fn run(args: impl IntoIterator<Item = OsString>) -> ExitCode {
    let args = match Args::try_parse_from(args) {
        Ok(args) => args,
        Err(error) => {
            let code = u8::try_from(error.exit_code()).unwrap_or(2);
            // If the terminal is closed, the exit code stays the same.
            let _: std::io::Result<()> = error.print();
            return ExitCode::from(code);
        }
    };
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .enable_all()
        .build()
        .map_err(StartFailure::Start);
    match runtime.and_then(|runtime| runtime.block_on(run_witness(args))) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            let why = causes(&failure).join(": ");
            log(Priority::Error, &format!("cannot {why}"));
            ExitCode::FAILURE
        }
    }
}

async fn run_witness(args: Args) -> Result<(), StartFailure> {
    let open_memory = |origin: &Origin| {
        let memory = Memory::open(&args.state, origin, &args.name);
        memory.map_err(|error| StartFailure::Memory(args.state.clone(), error))
    };
    if let Some(origin) = &args.make_key {
        print_key(&open_memory(origin)?);
        return Ok(());
    }
    // The command line requires both, unless a key is made.
    let (Some(fingerprint), Some(listen)) = (args.fingerprint, args.listen) else {
        return Ok(());
    };
    let source = BundleSource::from_args(&args)?;
    let followed_log = Arc::new(FollowedLog::new(source.open(fingerprint).await?));
    let memory = open_memory(&followed_log.origin)?;
    let listener = TcpListener::bind(listen).await;
    let listener = listener.map_err(|error| StartFailure::Serve(listen, error))?;
    let address = listener.local_addr().unwrap_or(listen);
    print_key(&memory);
    let text = format!(
        "follows {} at http://{address}; the line above is the witness's key for the manifest",
        followed_log.origin
    );
    log(Priority::Info, &text);
    let reloads = tokio::spawn(reload(source, Arc::clone(&followed_log)));
    let stop = shutdown_signal().map_err(StartFailure::Start)?;
    let server = axum::serve(listener, router(memory, followed_log));
    // Requests that have begun are still answered.
    let result = server.with_graceful_shutdown(stop).await;
    reloads.abort();
    result.map_err(|error| StartFailure::Serve(address, error))
}

/// Resolves when a person or a service manager stops the program.
fn shutdown_signal() -> std::io::Result<impl Future<Output = ()>> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    Ok(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
    })
}

enum BundleSource {
    Folder(PathBuf),
    Nodes(Connections),
}

impl BundleSource {
    fn from_args(args: &Args) -> Result<Self, StartFailure> {
        if let Some(folder) = &args.bundle {
            return Ok(Self::Folder(folder.clone()));
        }
        let file = args.ca.clone().unwrap_or_default();
        let ca = std::fs::read(&file).map_err(|error| StartFailure::Read(file, error))?;
        Ok(Self::Nodes(Connections::open(&args.node, &ca)?))
    }

    async fn open(&self, fingerprint: Fingerprint) -> Result<Election, StartFailure> {
        match self {
            Self::Folder(folder) => {
                let bundle = bundle::read_folder(folder);
                let bundle = bundle.map_err(|error| StartFailure::Read(folder.clone(), error))?;
                Ok(Election::open(&bundle, fingerprint)?)
            }
            Self::Nodes(nodes) => {
                let (_, election) = bundle::fetch(nodes, fingerprint).await?;
                Ok(election)
            }
        }
    }

    /// Reads the election again. Asks several nodes if necessary, because one may be behind.
    async fn reopen(&self, known_election: &Election) -> Result<Option<Election>, StartFailure> {
        match self {
            Self::Folder(_) => {
                let fingerprint = Fingerprint::of(*known_election.genesis());
                self.open(fingerprint).await.map(Some)
            }
            Self::Nodes(connections) => {
                let newer = bundle::fetch_newer(connections, known_election).await?;
                Ok(newer.map(|(_, election)| election))
            }
        }
    }
}

/// Reads the bundle at regular intervals. A bundle that is not valid, or that has no more versions in
/// force, is ignored.
async fn reload(source: BundleSource, followed_log: Arc<FollowedLog>) {
    loop {
        tokio::time::sleep(RELOAD_INTERVAL).await;
        let known_election = Arc::clone(&followed_log.election.read());
        match source.reopen(&known_election).await {
            Ok(None) => {}
            Ok(Some(election)) => {
                let mut current = followed_log.election.write();
                if election.versions_in_force() > current.versions_in_force() {
                    *current = Arc::new(election);
                }
            }
            Err(failure) => {
                let why = causes(&failure).join(": ");
                let text = format!("continues with the current manifest: cannot {why}");
                log(Priority::Warning, &text);
            }
        }
    }
}

/// Writes to standard error, in the journal with a priority. Errors are ignored, because the output may
/// be closed.
fn log(priority: Priority, text: &str) {
    let prefix = if journal::is_journal(&std::io::stderr()) {
        priority.prefix()
    } else {
        ""
    };
    let text = printable::line(text);
    let _: std::io::Result<()> = writeln!(anstream::stderr(), "{prefix}tally-witness: {text}");
}

/// Writes the key's public half to standard output, and ignores errors too.
fn print_key(memory: &Memory) {
    let line = format!("{}\n", memory.key().verifier());
    let _: std::io::Result<()> = anstream::stdout().write_all(line.as_bytes());
}
