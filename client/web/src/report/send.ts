/**
 * Sends this phone's reports. Each report is sent until its receipt is verified. After that the page checks whether it
 * counts.
 */
import { confirmRun } from "../shared/rehearsal.ts";
import { learnNodes, members, neededOf } from "../shared/submission/nodes.ts";
import { standingOf, type Head } from "../shared/submission/standing.ts";
import { submit } from "../shared/submission/submit.ts";
import { NEWS } from "./news.ts";
import { areOfOneSeries, asSigned, isBehind, lastLeaf, newestFirst } from "./order.ts";
import { type Held, type Report, type Sent, type Waiting, checkedLeaves, reports } from "../shared/report/storage.ts";

/**
 * The shortest time between two attempts. A random part is added, so that the phones in a hall do not all call at the
 * same moment.
 */
const PAUSE_MS = 4_000;

/** The time between two checks whether a report counts. It doubles each time. News restarts it. */
const [FIRST_LOOK_MS, LONGEST_LOOK_MS, RETRY_MS] = [4_000, 56_000, 12_000];

async function attempt(report: Report, printed: string | null): Promise<Sent> {
  if (isBehind(report, reports.known())) return late(report.sent);
  const delivery = await submit({ note: report.note, genesis: report.genesis, printed });
  if (delivery.kind === "received") return { state: "received", ...delivery.receipt };
  const reason = delivery.refusal?.reason ?? null;
  if (delivery.kind === "refused") return { state: "refused", reason: reason ?? "", code: delivery.refusal.code, after: lastLeaf(reports.known()) };
  return { ...late(report.sent), refusal: reason };
}

/**
 * The state after a failed attempt. If there was a network, a node may have recorded the report although no receipt
 * arrived.
 */
const late = (sent: Sent): Waiting => ({ state: "waiting", isLate: true, isUntried: sent.state === "waiting" && sent.isUntried === true && !navigator.onLine });

/** The last receipt of each unit, and of each secretary. The log shows what happened to earlier ones. */
function newest(): Report[] {
  const ordered = newestFirst(reports.known().filter(({ sent }) => "receipt" in sent));
  return ordered.filter((report, at) => ordered.findIndex((other) => areOfOneSeries(report, other)) === at);
}

/** When each report is checked again. */
class Looks {
  private readonly due = new Map<string, { pause: number; last: number }>();

  isDue({ leaf, sent }: Report): boolean {
    const known = this.due.get(leaf);
    const now = performance.now();
    // A check that has failed is repeated sooner.
    const longest = "isUnchecked" in sent && sent.isUnchecked === true ? RETRY_MS : LONGEST_LOOK_MS;
    if (known !== undefined && now < known.last + Math.min(known.pause, longest)) return false;
    this.due.set(leaf, { last: now, pause: known === undefined ? FIRST_LOOK_MS : Math.min(2 * known.pause, LONGEST_LOOK_MS) });
    return true;
  }

  /** Makes every report due. */
  restart(): void {
    this.due.clear();
  }
}

async function look({ unit, leaf, sent, entry }: Report): Promise<Sent> {
  if (sent.state !== "received" && sent.state !== "verified") return sent;
  const said = await standingOf({ unit, leaf, isEntry: entry !== undefined }, neededOf(sent));
  if (said !== null) checkedLeaves.add(leaf);
  // The last majority's answer stays until another majority gives a different one.
  return said === null ? { ...sent, isUnchecked: true } : { ...sent, state: "received", ...said, isUnchecked: false };
}

/**
 * Sends a lost report again, after the earlier ones that it corrects. A report that the log still has is not recorded
 * twice. The first receipts stay, because they prove the loss. False if a report gets no receipt.
 */
export async function sendAgain(lost: Report): Promise<boolean> {
  const series = reports.known().filter((other) => areOfOneSeries(lost, other) && "receipt" in other.sent);
  for (const { note, genesis } of asSigned(series)) {
    if ((await submit({ note, genesis, printed: null })).kind !== "received") return false;
  }
  document.dispatchEvent(new Event(NEWS));
  return true;
}

/**
 * The report that counts in place of this rival, if the page does not know it yet; otherwise null. A correction has to
 * name that report, or it becomes another rival.
 */
export async function headBeside(report: Report | undefined): Promise<Head | null> {
  if (report?.sent.state !== "received" || report.sent.standing !== "rival" || report.sent.head !== undefined) return null;
  const sent = await look(report).catch(() => report.sent);
  return sent.state === "received" ? (sent.head ?? null) : null;
}

/**
 * Sends and checks reports until the returned function is called. Several tabs may do so, because the same bytes are
 * recorded only once. `tell` is called after each change. If `isKept` is false, closing the page loses a report.
 */
export function keepSending(held: Pick<Held, "election">, tell: (isKept: boolean) => void): () => void {
  let [isOver, isKept, timer, since]: [boolean, boolean, number | undefined, number] = [false, true, undefined, -Infinity];
  const looks = new Looks();
  const note = (report: Report, sent: Sent): void => {
    const now = reports.known().find(({ leaf }) => leaf === report.leaf)?.sent ?? report.sent;
    // Another tab may have received the receipt meanwhile.
    if (JSON.stringify(sent) === JSON.stringify(now) || (sent.state === "waiting" && now.state !== "waiting")) return;
    // The page shows the new state without waiting for the database.
    void reports.put({ ...report, sent }).then((isWritten) => { isKept = isWritten; tell(isKept); });
    tell(isKept);
  };
  const round = async (): Promise<void> => {
    await reports.all();
    tell(isKept);
    const isSameLog = await confirmRun();
    isKept = await reports.restore();
    tell(isKept);
    if (members().length === 0) await learnNodes().then(confirmRun).catch(() => undefined);
    for (const report of newestFirst(reports.known()).reverse()) {
      if (report.sent.state !== "waiting") continue;
      const isFirst = report.sent.isUntried === true && navigator.onLine;
      const tried = isFirst ? { ...report, sent: { ...report.sent, isUntried: false } } : report;
      // Store the attempt first. If the page is closed before the answer arrives, it must not claim later that no node
      // has the report.
      if (isFirst) await reports.put(tried);
      note(tried, await attempt(tried, held.election).catch(() => late(tried.sent)));
    }
    for (const report of newest()) {
      if (!looks.isDue(report)) continue;
      const wasChecked = checkedLeaves.has(report.leaf);
      const unchecked = "receipt" in report.sent ? { ...report.sent, isUnchecked: true } : report.sent;
      note(report, isSameLog ? await look(report).catch(() => unchecked) : unchecked);
      if (!wasChecked) tell(isKept);
    }
  };
  const go = (): void => {
    // A round that began less than `PAUSE_MS` ago is still running. An older one may have been suspended with the
    // phone, so a new one starts.
    if (performance.now() - since < PAUSE_MS) return;
    since = performance.now();
    void round().catch(() => undefined).then(() => {
      since = -Infinity;
      window.clearTimeout(timer);
      if (!isOver) timer = window.setTimeout(go, PAUSE_MS * (1 + Math.random()));
    });
  };
  const seen = (): void => {
    if (document.visibilityState !== "visible") return;
    // She has taken the phone out of her pocket, and must not read a state that is a minute old.
    looks.restart();
    go();
  };
  addEventListener("online", go);
  for (const event of ["visibilitychange", NEWS]) document.addEventListener(event, seen);
  void learnNodes().catch(() => undefined);
  go();
  return () => {
    isOver = true;
    window.clearTimeout(timer);
    removeEventListener("online", go);
    for (const event of ["visibilitychange", NEWS]) document.removeEventListener(event, seen);
  };
}
