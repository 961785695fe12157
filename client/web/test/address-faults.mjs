// The faults of n1, the node behind the cards' first address.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:https";
import { fileURLToPath } from "node:url";
import { NewElection, STRAW_POLL, startNode } from "./new-election.mjs";
import { until } from "./wait.mjs";

const UNITS = Array.from({ length: 9 }, (_, at) => `unit P-${at + 1} precinct adair - Adair ${at + 1}\n`);
const ROSTER = `precinct-tally/roster/v1\ncounty adair - - - Adair\n${UNITS.join("")}`;

const fromRoot = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const LAST_RELEASE = readFileSync(fromRoot("tests/released/releases.txt"), "utf8").trim().split("\n").at(-1);
const RELEASED_NODE = execFileSync(fromRoot("ops/dev/released.sh"), ["--path", LAST_RELEASE]).toString().trim();

/** An election whose cards have two names, which lead to n1 and n2 as after setup. */
export class CardElection extends NewElection {
  /** What a fault has started. */
  undo = [];

  configure = (text) => {
    this.cardAddresses = ["report", "report2"].map((name, at) => this.named(name, at));
    return text.replace("[api]\n", `[api]\npages = ${JSON.stringify(this.cardAddresses)}\n`);
  };

  named(name, index) {
    return `https://${this.apis[index].replace("127.0.0.1", `${name}.localhost`)}`;
  }

  start(options = "") {
    return super.start(STRAW_POLL, ROSTER, `--telephone 515-555-0100 ${options}`);
  }

  async killFirst() {
    this.nodes[0].child.kill("SIGKILL");
    await this.nodes[0].ended;
  }

  /** Starts a node at n1's address. By default it is n1, with the configuration that it had. */
  async startFirst({ id = "n1", change = (text) => text, program } = {}) {
    const config = this.path(`night/nodes/${id}/faulty.toml`);
    writeFileSync(config, change(this.text(`night/nodes/${id}/node.toml`)));
    this.nodes[0] = startNode(config, program);
    await until("the node at the first address answers", () => this.get(0, "/v1/status").catch(() => null));
  }

  /** Resolves to the answer of a node, before its body is read. */
  get(index, path, headers = {}) {
    return new Promise((resolve, reject) => {
      const options = { headers, rejectUnauthorized: false, agent: false };
      request(`https://${this.apis[index]}${path}`, options, resolve).on("error", reject).end();
    });
  }

  async remove() {
    for (const step of this.undo) await step();
    await super.remove();
  }
}

const DATA = "night/nodes/n1/data";

async function empty(night) {
  await night.killFirst();
  renameSync(night.path(DATA), night.path("unmounted"));
  await night.startFirst();
}

/** The name leads to a machine with another node's keys and no log, as to a spare that waits. */
async function notJoined(night) {
  await night.killFirst();
  cpSync(night.path("night/nodes/n3"), night.path("night/nodes/spare"), {
    recursive: true,
    filter: (path) => !path.endsWith("/data"),
  });
  const listeners = [night.apis[0], await night.address(), await night.address()];
  const change = (text) => text.replaceAll(/^listen = ".*"/gm, () => `listen = "${listeners.shift()}"`);
  await night.startFirst({ id: "spare", change });
}

async function saveDisk(night) {
  await night.killFirst();
  cpSync(night.path(DATA), night.path("snapshot"), { recursive: true });
  await night.startFirst();
}

/** It gets certificates that its peers refuse. Otherwise it would learn that it is an old copy, and be merely dead. */
async function restore(night) {
  await night.killFirst();
  rmSync(night.path(DATA), { recursive: true });
  renameSync(night.path("snapshot"), night.path(DATA));
  night.tally("election new --development other");
  await night.startFirst({
    change: (text) => text.replaceAll(/"(peer\.\w+|ca\.crt)"/g, '"../../../other/nodes/n1/$1"'),
  });
}

/** The first address leads to a working cluster of three other nodes. */
async function replaceByElection(night, options) {
  await night.killFirst();
  night.other = Object.assign(new CardElection(), { firstAddress: night.apis[0] });
  night.undo.push(() => night.other.remove());
  await night.other.start(options);
}

async function downgrade(night) {
  await night.killFirst();
  await night.startFirst({ program: RELEASED_NODE });
}

/** A server with n2's pages, which answers the calls that match `failing` with this status. */
async function answerErrors(night, status, failing) {
  await night.killFirst();
  const file = (name) => night.text(`night/nodes/n1/${name}`);
  const headers = { "access-control-allow-origin": "*", "content-type": "text/html" };
  const server = createServer({ cert: file("api.crt"), key: file("api.key") }, async (asked, answer) => {
    if (failing.test(asked.url)) return answer.writeHead(status, headers).end("<h1>Welcome</h1>");
    const right = await night.get(1, asked.url, asked.headers);
    right.pipe(answer.writeHead(right.statusCode, right.headers));
  });
  night.undo.push(() => server.close().closeAllConnections());
  await once(server.listen(Number(night.apis[0].split(":")[1]), "127.0.0.1"), "listening");
}

/**
 * `cause` brings the fault about, and `prepare` runs before the phones are first used. `firstVisit` is what a new phone
 * gets at the first address, if that is not the working page: `nothing`, the `redirect` of a node without a log, or a
 * page of an `other election`.
 */
export const FAULTS = {
  "is dead": { cause: (night) => night.killFirst(), firstVisit: "nothing" },
  "is frozen": { cause: (night) => night.nodes[0].child.kill("SIGSTOP"), firstVisit: "nothing" },
  "has an empty disk": { cause: empty, firstVisit: "redirect" },
  "has not joined yet": { cause: notJoined, firstVisit: "redirect" },
  "is restored from a snapshot": { prepare: saveDisk, cause: restore },
  "belongs to another election": {
    cause: (night) => replaceByElection(night, "--election other"),
    firstVisit: "other election",
  },
  "belongs to another election of the same name": {
    cause: (night) => replaceByElection(night, ""),
    firstVisit: "other election",
  },
  "runs the last release": {
    // If all nodes were new, they would begin a rule level that the last release refuses.
    programs: { n3: RELEASED_NODE },
    cause: downgrade,
    skip: !existsSync(RELEASED_NODE) && "needs the last release's node: run ./ops/test --only cluster",
  },
  "answers 404, except for its status": { cause: (night) => answerErrors(night, 404, /^\/v1\/(?!status)/) },
  "answers every call with 500": { cause: (night) => answerErrors(night, 500, /^\/v1\//) },
  "is another web server": { cause: (night) => answerErrors(night, 200, /^/), firstVisit: "nothing" },
};

/** Gives an empty n1 its disk back. */
export async function remount(night) {
  await night.killFirst();
  rmSync(night.path(DATA), { recursive: true });
  renameSync(night.path("unmounted"), night.path(DATA));
  await night.startFirst();
}
