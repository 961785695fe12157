/** Follows a precinct through its records, and derives which one counts and whether it is confirmed. */
import { field, type LogRecord, type Signer } from "./records.js";
import { areOthers, changedIn, differingIn, findingsOf, isCallWithoutCode, printOf } from "./sheets.js";

/** The record that counts, and the record with its figures. They differ if reviewers took another record. */
export interface Head {
  record: LogRecord;
  source: LogRecord;
  seq: bigint;
  signers: Signer[];
  /** Whether its figures are those of a call without a code. Nothing confirms them, and every other report replaces them. */
  isCall: boolean;
  /** If it is a correction: the last head that was a whole sheet. */
  before?: Head;
}

/** What the rest of the log says about a precinct, at the record that is being followed. */
export interface Surroundings {
  leaf: number;
  /** Whether the election has safeguards, and this is no test line. */
  isGuarded: boolean;
  /** Whether figures that reviewers choose settle the records before them. */
  decisionsSettle: boolean;
  /** Whether the rule file names level 5. */
  isLevel5: boolean;
  isCertified: boolean;
  isPublished: boolean;
  withHash(hash: string | null): LogRecord | undefined;
  /** The last leaf that revoked one of these keys as stolen; -1 if there is none. */
  doubtedBy(signers: Signer[]): number;
  isSuspended(signer: Signer): boolean;
  /** The errors of a head's figures, each with the last leaf that has raised it. */
  errorsOf(head: Head): [code: string, leaf: number][];
  /** The errors that a sheet has after a correction, but only in contests that it has not changed. */
  errorsElsewhere(correction: LogRecord): string[];
  /** Whether a second entry states enough to confirm a report. */
  isWhole(entry: LogRecord): boolean;
  /** Those of a signer's entries that are compared with the head. */
  compared(entries: LogRecord[]): LogRecord[];
}

/** The nodes record only so many repeats and late predecessors beside a head. */
const MOST_REPEATS = 16;

/** The findings whose acceptance outlasts a correction, because they are not about single figures. */
const ABOUT_RECORDS = [
  ...["E_asked", "E_attest_differs", "E_held_by_review", "E_key_doubted", "E_rival_differs"],
  ...["E_duplicate_row", "E_missing_group"],
];

/** The head whose sheet is compared with other precincts. Corrections make a new sheet only if they change most figures. */
export function comparedSheet(head: Head): Head {
  const { before } = head;
  if (before === undefined) return head;
  const filled = before.source.figures?.cells.filter(({ count }) => count > 0n) ?? [];
  return 2 * differingIn(head.source, before.source).length <= filled.length ? before : head;
}

function headOf(record: LogRecord, seq: bigint): Head {
  return { record, source: record, seq, signers: record.signedBy, isCall: isCallWithoutCode(record) };
}

const tiesOf = ({ text }: LogRecord): string => (text.match(/^tie .*/gm) ?? []).join();

export class Course {
  head: Head | null = null;
  /** The reports beside the head, and whether each has differed from a head since reviewers looked at it. */
  private rivals = new Map<LogRecord, boolean>();
  /** The hashes of corrected reports that have not arrived. */
  private awaited = new Set<string>();
  private reports: LogRecord[] = [];
  /** The reports that repeat the head, and the number of all reports that stand aside. */
  private repeats = new Set<string>();
  private aside = 0;
  /** The corrections since a whole sheet last became the head. */
  private corrections: LogRecord[] = [];
  private entries = new Map<string, LogRecord[]>();
  /** For each code of a finding, the last review of this head that has accepted it. */
  private settled = new Map<string, LogRecord>();
  private asked = -1;
  private kept = -1;
  /** The last leaf after which the precinct was confirmed. After a void, the head may be older than that. */
  private confirmedAt = -1;

  /** Returns false if the record names another head. The nodes would not have recorded it then. */
  follow(record: LogRecord, around: Surroundings): boolean {
    const of = field(record, "of");
    if (of !== null && of !== this.head?.record.hash) return false;
    if (record.type === "submission") this.report(record, around);
    if (record.type === "attest") this.enter(record);
    if (record.type === "review") this.review(record, around);
    if (record.type === "correction") this.correct(record, around);
    if (record.type === "void") this.void(record, around);
    if (field(record, "adopt") === "yes") this.decide(record, record, record.signedBy, around);
    return true;
  }

  /** The standing, as a results file writes it. */
  standing(around: Surroundings): string {
    if (this.head === null) return "silent";
    const { open, isAgreed } = this.judge(this.head, around);
    return open.length > 0 ? "held" : isAgreed ? "verified" : "received";
  }

  /** The findings of the current figures that reviewers have accepted. */
  private accepted(around: Surroundings): string[] {
    return [...this.settled].flatMap(([code, { signedBy }]) => (around.doubtedBy(signedBy) < 0 ? code : []));
  }

  /** As `accepted`, without the decisions about other records that a correction has taken over. */
  acceptedOfSheet(around: Surroundings): string[] {
    const correctedAt = this.head?.record.type === "correction" ? this.head.record.index : -1;
    const isOwn = (code: string): boolean => (this.settled.get(code)?.index ?? -1) > correctedAt;
    return this.accepted(around).filter((code) => isOwn(code) || !ABOUT_RECORDS.includes(code));
  }

  private report(record: LogRecord, around: Surroundings): void {
    const { seq = 0n, supersedes = "" } = record.report ?? {};
    const { head } = this;
    const isFirst = head === null || head.isCall;
    const namesHead = supersedes === head?.record.hash || this.repeats.has(supersedes);
    const follows = isFirst || (seq === head.seq + 1n && namesHead);
    if (this.awaited.delete(record.hash)) {
      this.aside += 1;
      this.supersede(supersedes, around);
    } else if (!follows || record.signedBy.some(around.isSuspended) || this.isSettled(around)) {
      if (!around.isLevel5 || !this.takesAsRepeat(record)) this.rivals.set(record, false);
    } else {
      if (isFirst) this.supersede(supersedes, around);
      this.replace(headOf(record, seq), this.settled.get("E_rival_differs")?.index ?? -1);
    }
    this.reports.push(record);
  }

  /** A chair's repeat of the head is no rival. Neither is that of an earlier report, if it is older than the head. */
  private takesAsRepeat(record: LogRecord): boolean {
    const head = this.head?.record;
    if (head === undefined || field(record, "channel") !== null || this.aside >= MOST_REPEATS) return false;
    const isOlder = BigInt(field(record, "time") ?? 0) <= BigInt(field(head, "time") ?? 0);
    const own = this.reports.filter(({ signedBy }) => signedBy[0]?.key === record.signedBy[0]?.key);
    const same = own.filter((one) => printOf(one) + tiesOf(one) === printOf(record) + tiesOf(record));
    if (same.includes(head)) this.repeats.add(record.hash);
    else if (!isOlder || !same.some(({ index }) => index < head.index)) return false;
    this.aside += 1;
    return true;
  }

  /** A correction changes its cells, and keeps all that was decided about the others. */
  private correct(record: LogRecord, around: Surroundings): void {
    const { head } = this;
    if (head === null) return;
    const { open } = this.judge(head, around);
    const accepted = this.accepted(around);
    const kept = around.errorsElsewhere(record).filter((code) => accepted.includes(code) && !open.includes(code));
    for (const code of this.settled.keys()) if (!ABOUT_RECORDS.includes(code)) this.settled.delete(code);
    for (const code of kept) this.settled.set(code, record);
    const wasAccepted = open.length === 0 && accepted.length > 0 && !head.isCall;
    if (wasAccepted && this.settled.size === 0) this.settled.set("E_rival_differs", record);
    for (const rival of this.rivals.keys()) {
      if (differingIn(rival, head.source).some((name) => changedIn(record).includes(name)))
        this.rivals.set(rival, false);
    }
    const signers = [...head.signers, ...record.signedBy];
    const before = head.before ?? head;
    this.head = { record, source: record, seq: head.seq + 1n, signers, isCall: this.staysCall(record), before };
    this.corrections.push(record);
    this.repeats.clear();
  }

  /** Reviewers who change a call's figures prove no more, unless they have the paper. */
  private staysCall(record: LogRecord): boolean {
    const newest = [...this.entries.values()].flatMap((all) => all.slice(-1));
    const hasPaper = newest.some((entry) => field(entry, "channel") === "paper");
    return this.head?.isCall === true && field(record, "evidence") === null && !hasPaper;
  }

  /** Whether a record differs from the head in a cell that no later correction has changed. */
  private differs(record: LogRecord, head: Head, around: Surroundings): boolean {
    const later = this.corrections.filter(({ index }) => index > record.index);
    const overruled = later.filter(({ signedBy }) => around.doubtedBy(signedBy) < 0).flatMap(changedIn);
    return differingIn(record, head.source).some((name) => !overruled.includes(name));
  }

  /** Whether a new report waits for reviewers. */
  private isSettled(around: Surroundings): boolean {
    const { head } = this;
    if (around.isGuarded && around.isCertified) return true;
    if (head === null) return false;
    if (head.record.type !== "submission" && !head.isCall) return true;
    if (!around.isGuarded) return around.isPublished && this.standing(around) === "verified";
    return this.confirmedAt >= head.record.index || this.judge(head, around).isAgreed;
  }

  /** A report that the head corrects is no rival, and neither are those that it corrects in turn. */
  private supersede(hash: string, around: Surroundings): void {
    const earlier = around.withHash(hash);
    if (hash !== "" && earlier === undefined) this.awaited.add(hash);
    if (earlier !== undefined && this.rivals.delete(earlier)) {
      this.aside += 1;
      this.supersede(earlier.report?.supersedes ?? "", around);
    }
  }

  private enter(entry: LogRecord): void {
    for (const { key } of entry.signedBy) this.entries.set(key, [...(this.entries.get(key) ?? []), entry]);
  }

  private review(record: LogRecord, around: Surroundings): void {
    const decision = field(record, "decision");
    const taken = around.withHash(field(record, "takes"));
    if (taken !== undefined) this.decide(record, taken, [...taken.signedBy, ...record.signedBy], around);
    if (decision === "ask") this.asked = record.index;
    if (decision === "hold") this.kept = record.index;
    if (decision === "accept") for (const code of findingsOf(record)) this.settled.set(code, record);
  }

  private decide(record: LogRecord, source: LogRecord, signers: Signer[], around: Surroundings): void {
    const isNew = record === source || printOf(source) !== (this.head && printOf(this.head.source));
    const isCall = around.isLevel5 && record.type === "recanvass" && this.staysCall(record);
    this.replace({ record, source, seq: (this.head?.seq ?? 0n) + 1n, signers, isCall }, record.index);
    if (isNew && around.decisionsSettle) this.settled.set("E_rival_differs", record).set("E_attest_differs", record);
  }

  /** The oldest rival of other people takes the place of a voided report. */
  private void({ index }: LogRecord, around: Surroundings): void {
    const record = [...this.rivals.keys()].find(({ signedBy }) => areOthers(this.head?.signers ?? [], signedBy));
    if (record?.report) {
      this.rivals.delete(record);
      this.supersede(record.report.supersedes, around);
    }
    this.replace(record?.report ? headOf(record, record.report.seq) : null, index);
  }

  /** The rivals before the leaf `seen` are compared anew. Only a reviewer's hold outlasts its head. */
  private replace(head: Head | null, seen: number): void {
    for (const rival of this.rivals.keys()) if (rival.index < seen) this.rivals.set(rival, false);
    if ((this.settled.get("E_held_by_review")?.index ?? -1) > this.kept) this.kept = -1;
    [this.head, this.settled, this.asked] = [head, new Map(), -1];
    this.corrections = [];
    this.repeats.clear();
  }

  /** Call it after each leaf that can change the standing. */
  compare(around: Surroundings): void {
    if (this.head === null) return;
    for (const rival of this.rivals.keys()) {
      const lacksRows = rival.figures?.cells.length !== this.head.source.figures?.cells.length;
      if (lacksRows || this.differs(rival, this.head, around)) this.rivals.set(rival, true);
    }
    if (this.standing(around) === "verified") this.confirmedAt = around.leaf;
  }

  /** The findings that keep the precinct under review, and whether another person has agreed with its head. */
  private judge(head: Head, around: Surroundings): { open: string[]; isAgreed: boolean } {
    const raised: [string, number][] = [
      ...around.errorsOf(head),
      ["E_key_doubted", around.doubtedBy(head.signers)],
      ["E_asked", this.asked],
      ["E_held_by_review", this.kept],
    ];
    const agreeing: LogRecord[] = [];
    for (const [rival, differs] of this.rivals) {
      if (differs) raised.push(["E_rival_differs", rival.index]);
      else agreeing.push(rival);
    }
    for (const entries of this.entries.values()) {
      const differing = around.compared(entries).filter((entry) => this.differs(entry, head, around));
      raised.push(["E_attest_differs", differing.at(-1)?.index ?? -1]);
      if (differing.length === 0) agreeing.push(...entries.slice(-1).filter(around.isWhole));
    }
    const isTrusted = (record: LogRecord | undefined): record is LogRecord =>
      record !== undefined && around.doubtedBy(record.signedBy) < 0;
    const reviews = [...this.settled.values()];
    for (const { signedBy } of [...agreeing, ...reviews]) raised.push(["E_key_doubted", around.doubtedBy(signedBy)]);
    const isOpen = ([code, by]: [string, number]): boolean => {
      const review = this.settled.get(code);
      return by > (isTrusted(review) ? review.index : -1);
    };
    const witnesses = agreeing.filter(({ signedBy }) => areOthers(head.signers, signedBy));
    const isAgreed = !head.isCall && [...witnesses, ...reviews].some(isTrusted);
    return { open: raised.filter(isOpen).map(([code]) => code), isAgreed };
  }
}
