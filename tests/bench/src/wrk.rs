//! Runs `wrk`, and measures from the time at which all its connections are open.

use std::net::SocketAddr;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, ensure};
use rustix::process::{Pid, Signal, kill_process};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::{Child, Command};
use tokio::time::{Instant, sleep, timeout};

/// Requests for each connection before a measurement begins.
const WARM_UP_REQUESTS: u64 = 5;

/// Opening 10,000 TLS connections takes wrk most of a minute.
const CONNECT_TIMEOUT: Duration = Duration::from_mins(5);

/// Follows the lines that set `paths` and `warm_up`. Each request has one of many invented queries.
const SCRIPT: &str = r#"
local requests, sent = {}, 0
function init()
  for n = 1, 5000 do
    requests[n] = wrk.format("GET", paths[n % #paths + 1] .. "?invented=" .. n, { ["Accept-Encoding"] = "gzip" })
  end
end
function request()
  sent = sent + 1
  if sent == warm_up then io.stderr:write("warm\n") end
  return requests[sent % #requests + 1]
end
function done(summary)
  local e = summary.errors
  print(string.format("[%d, %d]", summary.requests - warm_up, e.connect + e.read + e.write + e.status + e.timeout))
end
"#;

/// A running wrk that sends requests without a pause.
pub(super) struct Wrk {
    process: Child,
    port: u16,
    warm_since: Instant,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct WrkResult {
    /// The connections that were open at the end.
    pub(super) connections: usize,
    requests: u64,
    /// Error statuses, broken connections and timeouts, also while it connected.
    pub(super) errors: u64,
    pub(super) microseconds: u64,
}

impl Wrk {
    /// Returns once wrk has warmed up.
    pub(super) async fn connect(
        folder: &Path,
        paths: &[&str],
        address: SocketAddr,
        connections: u16,
    ) -> anyhow::Result<Self> {
        let connections = u64::from(connections);
        let paths = paths.join("\", \"");
        let warm_up = WARM_UP_REQUESTS * connections;
        let script = folder.join("requests.lua");
        let settings = format!("local paths, warm_up = {{ \"{paths}\" }}, {warm_up}");
        std::fs::write(&script, settings + SCRIPT)?;
        let command = format!(
            "ulimit -n {} && exec wrk -t1 -c{connections} -d1h --timeout 120s -s \"$0\" https://{address}",
            connections + 100
        );
        let mut process = Command::new("sh")
            .args(["-c", &command])
            .arg(script)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        let mut output = String::new();
        let mut error_output = BufReader::new(process.stderr.as_mut().context("no pipe from wrk")?);
        let warm = timeout(CONNECT_TIMEOUT, error_output.read_line(&mut output));
        warm.await.context("open the connections")??;
        ensure!(output == "warm\n", "wrk failed: {output}");
        Ok(Self {
            process,
            port: address.port(),
            warm_since: Instant::now(),
        })
    }

    pub(super) async fn stop_after(self, length: Duration) -> anyhow::Result<WrkResult> {
        sleep(length).await;
        let connections = connections_to(self.port)?;
        let id = self.process.id().and_then(|id| i32::try_from(id).ok());
        let id = id.and_then(Pid::from_raw).context("wrk has ended early")?;
        kill_process(id, Signal::INT)?;
        let output = self.process.wait_with_output().await?;
        let microseconds = u64::try_from(self.warm_since.elapsed().as_micros())?;
        let printed = String::from_utf8_lossy(&output.stdout);
        let [requests, errors] = serde_json::from_str(printed.lines().last().unwrap_or_default())?;
        Ok(WrkResult {
            connections,
            requests,
            errors,
            microseconds,
        })
    }
}

impl WrkResult {
    pub(super) fn per_second(self) -> u64 {
        self.requests.saturating_mul(1_000_000) / self.microseconds.max(1)
    }
}

/// The number of established connections to this port on loopback.
fn connections_to(port: u16) -> anyhow::Result<usize> {
    let established = format!(" 0100007F:{port:04X} 01 ");
    let sockets = std::fs::read_to_string("/proc/net/tcp")?;
    Ok(sockets.matches(&established).count())
}
