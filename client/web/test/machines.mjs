// Three machines in network namespaces, with the names of docs/install.md. Import it only in a process that has its own
// namespaces for networks, mounts and processes: it changes all three, and their end removes everything.
import { execFileSync, spawn } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROGRAMS, SLOWER_RAFT } from "./night.mjs";
import { until } from "./wait.mjs";

export const NUMBERS = [1, 2, 3];
export const PAGES = "--pages https://report.example --second-pages https://report2.example";
export const addressOf = (number) => `10.75.0.${number}`;

const run = (script) => execFileSync("sh", ["-ec", script], { encoding: "utf8" });

run("mount -t tmpfs tmpfs /run");
export const folder = mkdtempSync("/run/tally-");
const HOSTS = join(folder, "hosts");

/** Runs `tally` in the election's folder, and returns its output. */
export const tally = (words) =>
  execFileSync("sh", ["-c", `"$0" ${words}`, join(PROGRAMS, "tally")], {
    cwd: folder,
    encoding: "utf8",
    stdio: "pipe",
    env: {
      TALLY_NODES: NUMBERS.map((number) => `n${number}.example:7100`).join(),
      TALLY_CA: "ca/ca.crt",
      TALLY_BUNDLE: "night/bundle",
    },
  });

/** Writes the names. A browser tries the first machine of a name, so `first` stands first. */
export function writeHosts(first) {
  const lines = [first, ...NUMBERS.filter((number) => number !== first)].map(
    (number) => `${addressOf(number)} ${number === 3 ? "report2" : "report"}.example n${number}.example\n`,
  );
  writeFileSync(HOSTS, ["127.0.0.1 localhost\n", ...lines].join(""));
}

/** Passes the public ports to the node, so that they can hang while the node works. */
const FORWARDER = `
  const { connect, createServer } = require("node:net");
  for (const port of [443, 7100]) createServer((near) => {
    const far = connect(7200, "127.0.0.1");
    for (const end of [near, far]) end.setNoDelay().on("error", () => {}).on("close", () => { near.destroy(); far.destroy(); });
    near.pipe(far).pipe(near);
  }).listen(port);`;

function startMachine(number) {
  const [name, address, hardware] = [`n${number}`, addressOf(number), `02:00:00:00:00:0${number}`];
  // With a fixed neighbour, a machine that is off gives silence instead of an error, as it does over the internet.
  run(`ip netns add ${name}
    ip link add ${name} type veth peer name eth0 address ${hardware} netns ${name}
    ip link set ${name} master hub up
    ip neigh add ${address} lladdr ${hardware} dev hub nud permanent
    ip -n ${name} addr add ${address}/24 dev eth0
    for link in lo eth0; do ip -n ${name} link set $link up; done`);
  const hosts = `--host ${name}.example --host report.example --host report2.example`;
  tally(`cert issue ${name} --plain --ca ca --election night --id ${name} --ordinal ${number} ${hosts}`);
  const own = join(folder, "night/nodes", name);
  for (const file of ["api.crt", "api.key"]) cpSync(join(folder, name, file), join(own, file));
  const config = readFileSync(join(own, "node.toml"), "utf8")
    .replace(`listen = "${address}:7100"`, 'listen = "127.0.0.1:7200"')
    .replace(`advertise = "${address}:7100"`, `advertise = "${name}.example:7100"`);
  writeFileSync(join(own, "node.toml"), config + SLOWER_RAFT);
  const start = (...words) => spawn("ip", ["netns", "exec", name, ...words], { stdio: "ignore" });
  const node = start(join(PROGRAMS, "tally-node"), "--config", join(own, "node.toml"));
  const forwarder = start(process.execPath, "-e", FORWARDER);
  const stop = (child) => ({ begin: () => child.kill("SIGSTOP"), end: () => child.kill("SIGCONT") });
  return {
    off: { begin: () => run(`ip link set ${name} down`), end: () => run(`ip link set ${name} up`) },
    frozen: stop(node),
    "public port hangs": stop(forwarder),
  };
}

export const untilHealthy = () =>
  until("the cluster is healthy", async () => {
    try {
      return tally("status");
    } catch {
      return false;
    }
  });

/** Starts a cluster with an empty log. Returns the faults of each machine, by their names. */
export async function startMachines() {
  writeHosts(1);
  run(`mount --bind ${HOSTS} /etc/hosts
    ip link add hub type bridge
    ip addr add ${addressOf(254)}/24 dev hub
    for link in lo hub; do ip link set $link up; done`);
  const nodes = NUMBERS.map((number) => `--node ${[7100, 7101, 7102].map((port) => `${addressOf(number)}:${port}`)}`);
  const units = Array.from({ length: 18 }, (_, index) => `unit P-${10 + index} precinct adair 5 Ward ${index}\n`);
  writeFileSync(join(folder, "roster.txt"), `precinct-tally/roster/v1\ncounty adair 90 3 - Adair\n${units.join("")}`);
  tally(
    `election new --development night --election night --roster roster.txt --no-embargo --no-safeguards ${nodes.join(" ")}`,
  );
  tally("cert init ca --election night --plain");
  const machines = NUMBERS.map(startMachine);
  const [fingerprint] = readFileSync(join(folder, "night/fingerprint.txt"), "utf8").split("\n");
  tally(`cluster init --key night/keys/admin/admin-1.key --fingerprint ${fingerprint}`);
  return { machines, fingerprint };
}
