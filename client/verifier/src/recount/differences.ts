/** Compares members of a results file with what the log gives, and collects the sentences about them. */
import { type Json, list, shown } from "./published.js";

/** Members that programs such as `jq` write again without their last zeros. */
const DECIMALS = ["sde", "percent_reporting", "percent_verified", "precincts_percent_reported"];

export class Differences {
  readonly found: string[] = [];

  add(where: string, what: string): void {
    this.found.push(`${where}: ${what}`);
  }

  /** Compares the expected members. `source` says where they come from. */
  members(where: string, actual: Json, expected: Record<string, unknown>, source = "the log"): void {
    for (const [name, value] of Object.entries(expected)) {
      const [ours, theirs] = [shown(typeof value === "bigint" ? String(value) : value), shown(actual[name])];
      const plain = (text: string): string =>
        DECIMALS.includes(name) ? text.replace(/\.0*$|(\.\d*?)0+$/, "$1") : text;
      if (plain(ours) !== plain(theirs)) {
        this.add(`${where}, \`${name}\``, `the file has ${theirs}, ${source} has ${ours}`);
      }
    }
  }

  /** Pairs the expected items with a list's entries. Entries that are missing, repeated or unknown are differences. */
  pairs<T>(actual: unknown, expected: T[], keys: Keys<T>): [T, Json][] {
    const entries = new Map<string, Json>();
    for (const entry of list(actual)) {
      const key = keys.ofEntry(entry);
      if (entries.has(key)) this.add(keys.where(key), "the file has it twice");
      entries.set(key, entry);
    }
    const pairs: [T, Json][] = [];
    for (const item of expected) {
      const key = keys.ofItem(item);
      const entry = entries.get(key);
      if (entry === undefined) this.add(keys.where(key), "it is missing from the file");
      else pairs.push([item, entry]);
      entries.delete(key);
    }
    for (const key of entries.keys()) this.add(keys.where(key), "the file has it, the log does not");
    return pairs;
  }
}

interface Keys<T> {
  ofItem(item: T): string;
  ofEntry(entry: Json): string;
  /** The words for an entry in a message. */
  where(key: string): string;
}
