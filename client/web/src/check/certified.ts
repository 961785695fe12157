/** Reads a certification, and the totals that it names. */
import { fromHash, hex } from "../../../verifier/src/bytes.ts";
import { type Leaf, parseEntry } from "../../../verifier/src/leaf.ts";
import type { Receipt } from "../../../verifier/src/receipt.ts";
import { partGroup } from "../shared/caucus/contests.ts";
import type { Rules } from "../shared/caucus/rules.ts";
import { certifiedHashIn } from "../shared/lines.ts";
import type { Totals } from "../shared/results/documents.ts";

export interface Certification {
  /** The names of the keys that signed it. */
  keys: string[];
  /** The hash of the totals leaf, in hexadecimal. */
  totals: string;
  /** The index of its own leaf. Names that were amended later are not certified. */
  index: bigint;
}

export interface GroupTotals {
  group: string;
  /** What ranks the groups, as a fraction: state delegate equivalents, or the result of a count. */
  above: bigint;
  below: bigint;
}

/** `leaf` is the entry as the verifier has read it. Null if it is no certification. */
export function certificationIn({ entry, index }: Receipt, leaf: Leaf | null): Certification | null {
  if (entry === null || leaf?.type !== "close") return null;
  const hash = fromHash(certifiedHashIn(leaf.text) ?? "");
  if (hash === null) return null;
  return { keys: (parseEntry(entry).note?.signatures ?? []).map(({ name }) => name), totals: hex(hash), index };
}

/**
 * What has become of the certification in this leaf, by a node's totals. `now` is null if no node has answered. A node
 * that does not have the certification yet cannot tell either.
 */
export function statusOf(index: bigint, now: Totals | null): string {
  const newest = now?.certified?.leaf ?? now?.revoked_certification;
  if (now === null || newest == null || newest < index) return "unchecked";
  if (newest > index) return "replaced";
  if (now.certified === null) return "revoked";
  const canChange = [now.whole, ...(now.contests ?? [])].some((it) => it.announcement?.can_change);
  return now.official === "certified" && canChange ? "open" : now.official;
}

/** The results of a totals leaf, in the order of the paper. Its other sums include the test line, so they are not read. */
export const totalsIn = ({ text }: Pick<Leaf, "text">): GroupTotals[] =>
  [...text.matchAll(/^row (\S+) [\d ]+ (\d+)\/(\d+)$/gm)].map(([, group = "", above = "", below = ""]) => ({
    group,
    above: BigInt(above),
    below: BigInt(below),
  }));

/** The rows of one contest, in the same order and with the ids that they have in it. */
export const rowsOf = (part: Rules, rows: readonly GroupTotals[]): GroupTotals[] =>
  rows.flatMap((row) => {
    const group = partGroup(part, row.group);
    return group === null ? [] : [{ ...row, group }];
  });

export const grouped = (number: bigint): string => number.toLocaleString("en-US");

/** Four decimals with a half rounded up, as on the printed statement. */
export function fourDecimals({ above, below }: GroupTotals): string {
  const scaled = (20_000n * above + below) / (2n * below);
  return `${grouped(scaled / 10_000n)}.${String(scaled % 10_000n).padStart(4, "0")}`;
}
