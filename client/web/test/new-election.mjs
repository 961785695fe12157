// An election without any report, for tests that cannot start from the end of the demo's night.
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PROGRAMS, reservePort, SLOWER_RAFT } from "./night.mjs";
import { until } from "./wait.mjs";

/** The rules of a plain vote with two candidates and safeguards. */
export const STRAW_POLL = `precinct-tally/rules/v1
title Straw poll
safeguards
column votes Votes
result votes
group best Bo Best
group pena Ana Pena
`;

export function startNode(config, program = join(PROGRAMS, "tally-node")) {
  const child = spawn(program, ["--config", config], { stdio: "ignore" });
  return { child, ended: once(child, "exit") };
}

/** Its files are in the folder `night` of a temporary folder, in which all commands run. */
export class NewElection {
  folder = mkdtempSync(join(tmpdir(), "tally-election-"));
  env = {};
  nodes = [];
  reserved = [];

  /** Changes the text of each node's configuration. */
  configure = (text) => text;

  /** The programs of the nodes that do not run this build, by their ids. */
  programs = {};

  /** The first node's address for clients, if it is not to be a free one. */
  firstAddress = null;

  /** `options` are further options of `tally election new`. */
  async start(rules, roster, options = "") {
    writeFileSync(this.path("rules.txt"), rules);
    writeFileSync(this.path("roster.txt"), roster);
    // A live election gets every protection that its options do not waive.
    const exact = options.includes("--live") ? "" : "--exact-rules";
    const files = `--rules rules.txt ${exact} --roster roster.txt`;
    await this.startNodes(`election new --development night ${files} ${options}`, "night");
    this.tally("cluster init --key night/keys/admin/admin-1.key");
  }

  /** Runs a command that writes three nodes and a bundle into `folder`. These nodes replace the running ones. */
  async startNodes(command, folder) {
    await this.stop();
    const three = (make) => Promise.all([make(), make(), make()]);
    const addresses = await three(() => three(() => this.address()));
    addresses[0][0] = this.firstAddress ?? addresses[0][0];
    this.apis = addresses.map(([api]) => api);
    this.tally(`${command} ${addresses.map((own) => `--node ${own}`).join(" ")}`);
    this.nodes = readdirSync(this.path(`${folder}/nodes`)).map((id) => {
      const config = this.path(`${folder}/nodes/${id}/node.toml`);
      writeFileSync(config, this.configure(readFileSync(config, "utf8") + SLOWER_RAFT));
      return startNode(config, this.programs[id]);
    });
    for (const [, , operations] of addresses) {
      await until("a node listens", () => fetch(`http://${operations}/readyz`).catch(() => false));
    }
    this.pages = `https://${addresses[0][0]}`;
    this.env = {
      TALLY_NODES: this.apis.join(),
      TALLY_BUNDLE: `${folder}/bundle`,
      TALLY_FINGERPRINT: this.text("night/fingerprint.txt").split("\n")[0],
      TALLY_CA: "night/ca.crt",
      TALLY_OUTBOX: "outbox",
    };
  }

  async address() {
    const sockets = await reservePort(0);
    this.reserved.push(sockets);
    return `127.0.0.1:${sockets[1].localPort}`;
  }

  path(name) {
    return join(this.folder, name);
  }

  text(name) {
    return readFileSync(this.path(name), "utf8");
  }

  /** Runs `tally` with these words of a shell, checks its exit code, and returns all its output. */
  tally(words, exit = 0) {
    const options = { cwd: this.folder, env: this.env, encoding: "utf8" };
    const { status, stdout, stderr } = spawnSync("/bin/sh", ["-c", `"$0" ${words}`, join(PROGRAMS, "tally")], options);
    assert.equal(status, exit, `${words}\n${stderr}${stdout}`);
    return stderr + stdout;
  }

  /** The option for a key of a role. `number` counts from 0. */
  key(role, number) {
    return `--key night/keys/${role}/${readdirSync(this.path(`night/keys/${role}`))[number]}`;
  }

  /** The options with which two people of a role sign. */
  both(role) {
    return `${this.key(role, 0)} ${this.key(role, 1)} --yes`;
  }

  /** Two registrars make cards for the people in this CSV text. Returns the printed codes. */
  printCards(people) {
    writeFileSync(this.path("people.csv"), people);
    this.tally(`headquarters cards people.csv --out cards.pdf --pages ${this.pages} ${this.both("registrar")}`);
    const printed = execFileSync("pdftotext", [this.path("cards.pdf"), "-"], { encoding: "utf8" });
    return printed.match(/^(\w{4}-){4}\w\w$/gm);
  }

  /** Sends a sheet with `submit`, `correct` or `attest`. `numbers` are in the order of `tally sheet`. */
  send(command, unit, numbers, key = `--key night/chairs/${unit}.key`, exit = 0) {
    const { toml } = JSON.parse(this.tally(`sheet ${unit} --json`));
    const typed = toml.replaceAll(/^([^#\n]* = )\d+/gm, (_, start) => `${start}${numbers.shift()}`);
    writeFileSync(this.path("sheet.toml"), typed);
    this.tally(`${command} sheet.toml ${key} --yes`, exit);
  }

  async stop() {
    for (const { child } of this.nodes) child.kill("SIGKILL");
    await Promise.all(this.nodes.map(({ ended }) => ended));
  }

  async remove() {
    await this.stop();
    rmSync(this.folder, { recursive: true });
  }
}
