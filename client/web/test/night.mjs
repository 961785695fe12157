// Runs the demo once and saves its nodes' data. Any number of clusters can then start from that data, one at a time.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, cpSync, existsSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { until } from "./wait.mjs";

export const PROGRAMS = process.env.TALLY_BIN ?? fileURLToPath(new URL("../../../target/debug", import.meta.url));

/** An idle cluster spends most of its work on heartbeats, and a busy machine misses short ones. */
export const SLOWER_RAFT = "\n[raft]\nheartbeat_ms = 150\nelection_min_ms = 300\nelection_max_ms = 400\n";

/** The folder with the election's keys and nodes. `kept` is the demo's description of its cluster. */
export const electionFolder = (kept) => /^\. '?(.+)\/tally\.env'?$/.exec(kept.commands[0])[1];

const nodeFolders = (kept) => kept.pages.map((_, index) => join(electionFolder(kept), "nodes", `n${index + 1}`));

/**
 * Keeps the system from assigning a port to another program while its node is stopped. An open connection does that,
 * and the node can still listen on the port.
 */
export async function reservePort(port) {
  const server = createServer().listen(port, "127.0.0.1");
  await once(server, "listening");
  const client = connect(server.address().port, "127.0.0.1").unref();
  const [accepted] = await once(server, "connection");
  server.close();
  return [client, accepted.unref()];
}

/** The saved state of a night. The nodes' addresses are part of it, so two clusters at once need two nights. */
export class Night {
  /** Runs a short night of this kind, and stops its nodes. */
  static async run(kind) {
    const options = ["--quick", "--keep", "--json", "--real-names", "--kind", ...kind.split(" ")];
    const { stdout } = await promisify(execFile)(join(PROGRAMS, "demo"), options, { maxBuffer: 1 << 26 });
    const night = new Night(JSON.parse(stdout).kept);
    await night.save().catch((error) => {
      night.remove();
      throw error;
    });
    return night;
  }

  constructor(kept) {
    this.kept = kept;
  }

  async save() {
    const { processes } = this.kept;
    for (const id of processes) process.kill(id, "SIGTERM");
    // An ended process has no working directory, even if no parent has collected it yet.
    await until("the demo's nodes have stopped", () => processes.every((id) => !existsSync(`/proc/${id}/cwd`)));
    this.reserved = [];
    for (const folder of nodeFolders(this.kept)) {
      renameSync(join(folder, "data"), join(folder, "saved"));
      const addresses = readFileSync(join(folder, "node.toml"), "utf8").matchAll(/^listen = "[\d.]+:(\d+)"/gm);
      for (const [, port] of addresses) this.reserved.push(await reservePort(Number(port)));
    }
  }

  remove() {
    rmSync(dirname(electionFolder(this.kept)), { recursive: true, force: true, maxRetries: 5 });
  }
}

/** The nodes of a saved night, as children of this process. */
export class Cluster {
  nodes = [];

  /** Changes the text of each node's configuration, for this cluster only. */
  configure = (text) => text;

  constructor(kept) {
    this.kept = kept;
    process.on("exit", () => {
      for (const { child } of this.nodes) child.kill("SIGKILL");
    });
  }

  /** Starts the nodes from the saved data, or empty if there is an `initialise`, and waits until they are ready. */
  async start(initialise = null) {
    this.nodes = nodeFolders(this.kept).map((folder) => {
      rmSync(join(folder, "data"), { recursive: true, force: true });
      if (initialise === null) cpSync(join(folder, "saved"), join(folder, "data"), { recursive: true });
      const config = join(folder, "running.toml");
      writeFileSync(config, this.configure(readFileSync(join(folder, "node.toml"), "utf8")));
      const log = join(folder, "node.log");
      const output = openSync(log, "w");
      const options = { stdio: ["ignore", output, output] };
      const child = spawn(join(PROGRAMS, "tally-node"), ["--config", config], options);
      closeSync(output);
      return { child, log, ended: once(child, "exit") };
    });
    if (initialise !== null) {
      await until("the empty nodes answer", async () => !(await this.statuses()).includes(null));
      await initialise();
    }
    for (const [index, { child, log }] of this.nodes.entries()) {
      await until(`node ${index + 1} is ready`, async () => {
        if (child.exitCode !== null) throw new Error(`node ${index + 1} has ended: ${readFileSync(log, "utf8")}`);
        const answer = await fetch(new URL("/readyz", this.kept.operations[index])).catch(() => null);
        return (await answer?.text()) === "ok\n";
      });
    }
    await this.settle();
  }

  /** The status of each node, in the order of `kept.pages`; null for a node that is not responding. */
  statuses() {
    const statusOf = async (node) => (await fetch(`${node}/v1/status`)).json();
    return Promise.all(this.kept.pages.map((node) => statusOf(node).catch(() => null)));
  }

  /** Waits until one node leads and all have the same number of records. Returns the leader's index and that number. */
  settle() {
    return until("the nodes have a leader and the same records", async () => {
      const statuses = await this.statuses();
      const running = statuses.filter((_, index) => !this.nodes[index].child.killed);
      const leader = statuses.findIndex((status) => status?.leads);
      const records = statuses[leader]?.tree_size;
      return leader >= 0 && running.every((status) => status?.tree_size === records) && { leader, records };
    });
  }

  async kill(index) {
    const { child, ended } = this.nodes[index];
    child.kill("SIGKILL");
    await ended;
  }

  async stop() {
    await Promise.all(this.nodes.map((_, index) => this.kill(index)));
  }
}
