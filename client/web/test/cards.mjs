// The cards of the running test's precinct, and what registrars do to them and to its report.
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { cluster, kept, unit } from "./fixture.mjs";
import { electionFolder } from "./night.mjs";

const folder = electionFolder(kept);
const [program] = kept.commands[1].split(" ");

/** Runs `tally` in the election's folder. */
export const tally = (...words) =>
  promisify(execFile)("sh", ["-c", '. ./tally.env && exec "$0" "$@"', program, ...words], { cwd: folder });

const secretOf = (slot) =>
  /PRIVATE\S+/.exec(readFileSync(join(folder, "chairs", `${unit}${slot === "a" ? "" : `.${slot}`}.key`), "utf8"))[0];

/** The address in the square code of a card. */
export const linkOf = (slot) => kept.chair.replace(/#[^&]*/, () => `#${secretOf(slot)}`);

async function asRegistrars(...words) {
  const keys = [1, 2].flatMap((number) => ["--key", `keys/registrar/registrar-${number}.key`]);
  await tally(...words, "--reason", "a test", ...keys, "--yes");
  await cluster.settle();
}

export const voidReport = () => asRegistrars("void", unit);
export const revoke = (slot) => asRegistrars("revoke", "--key-id", secretOf(slot).split("+")[3]);

/** All records of the precinct, once every node has them. */
export async function records() {
  await cluster.settle();
  return (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json();
}
