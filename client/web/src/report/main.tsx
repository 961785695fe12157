/**
 * The page of chairs and secretaries, from the card to the receipt. After the first visit it opens and works without a
 * network. It stores every keystroke. It shows "received" only for a report whose receipt it has verified.
 */
import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { fromHash, hex } from "../../../verifier/src/bytes.ts";
import { fingerprintOf } from "../../../verifier/src/code.ts";
import { type CardOwner, Refused, type SheetOfUnit, formOf, get, isRefusal, ifRefused } from "../shared/api.ts";
import { isArchiveHere } from "../shared/archive.ts";
import { Frame, Says, Unprotected, isUnprotected } from "../shared/frame.tsx";
import { keepOffline } from "../shared/offline.ts";
import { secret } from "../shared/secret.ts";
import { type NodeStatus, expectElection, learnNodes, members } from "../shared/submission/nodes.ts";
import { label } from "../shared/words/labels.ts";
import { words } from "../shared/words/report/index.ts";
import { type BadCard, type Card, SLOTS, type Typed, readScanned, readTyped, unitOf } from "../shared/report/card.ts";
import { OtherWays } from "./other-ways.tsx";
import { Archived } from "./archived.tsx";
import { Leftovers } from "./leftovers.tsx";
import { Night } from "./night.tsx";
import { StillSending } from "./opened-card.tsx";
import { Practice } from "./practice.tsx";
import { hold, publicKey } from "../shared/report/note.ts";
import { type Held, keys } from "../shared/report/storage.ts";
import { keep, kept } from "../shared/kept.ts";

const say = words.report;

/** The time between two readings of the current report while a chair compares her sheet with it. */
const COMPARES_MS = 10_000;

/** The time between two attempts to find the owner of a typed card. */
const AGAIN_MS = 4_000;

const scanned = secret === "" ? null : secret.slice(1);

function App() {
  const [held, setHeld] = useState<Held | null>(null);
  const [unit, setUnit] = useState<SheetOfUnit | null>(null);
  const [latest, setLatest] = useState<SheetOfUnit | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  /** When the election opens, by this phone's clock. It is known only from a node's answer on this visit. */
  const [opensAt, setOpensAt] = useState(0);
  /** The election of the card that was put away. Its reports may still be on their way. */
  const [left, setLeft] = useState<Pick<Held, "election"> | null>(null);
  const [isReady, setReady] = useState(false);
  const [isArchived, setArchived] = useState(false);

  const learn = (form: SheetOfUnit): void => {
    setLatest(form);
    setOpensAt(Date.now() + 1000 * (form.early_seconds ?? 0));
  };
  const take = async (card: Card): Promise<void> => {
    const taken = await hold(card);
    setHeld(taken);
    await keys.clear();
    // Firefox 129 to 135 signs with such a key but cannot store it.
    if (!(await keys.put(taken))) await keys.put({ ...taken, key: card.seed });
  };
  const leave = (): void => {
    void keys.clear();
    setLeft(held === null ? null : { election: held.election });
    setHeld(null);
    setUnit(null);
    setProblem(null);
  };
  useEffect(() => {
    void (async () => {
      const card = scanned === null ? null : readScanned(scanned);
      if (card !== null && unitOf(card) !== null) await take(card);
      else {
        if (scanned !== null) setProblem(say.noCard);
        const [known] = await keys.all();
        if (known !== undefined) setHeld(known);
      }
      setReady(true);
    })();
  }, []);

  const id = held === null ? null : unitOf(held);
  useEffect(() => {
    if (id === null) return setUnit(null);
    const name = `tally.unit.${held?.name ?? ""}`;
    // Without a network, the form may be known from another card of this precinct.
    const names = [name, ...SLOTS.map((slot) => name.slice(0, -1) + slot)];
    const stored = (): SheetOfUnit | null => names.map((one) => kept<SheetOfUnit>(one)).find((known) => known !== null) ?? null;
    const election = held?.name.split("/")[0] ?? null;
    setUnit(stored());
    expectElection(election);
    let isAnswered = false;
    const ask = (): void => void formOf(id, "default", stored()).then(
      (found) => {
        isAnswered = true;
        const isOwn = election === found.election;
        setUnit(isOwn ? found : null);
        learn(found);
        setProblem(isOwn ? null : say.otherElection(found.rehearsal));
        if (isOwn) keep(name, found);
        if (isUnprotected(found)) void keys.clear();
      },
      (error: unknown) => {
        void isArchiveHere().then((is) => is && setArchived(true));
        if (error instanceof Refused && error.status === 404) setProblem(say.noSuchUnit);
        else if (isRefusal(error)) setProblem(error.message);
        else if (!isAnswered) setProblem(words.noAnswer);
      },
    );
    ask();
    addEventListener("online", ask);
    // Another phone may have sent a report since, and a correction must name that report.
    const moved = (): void => { if (location.hash === "#check" || !isAnswered) ask(); };
    addEventListener("hashchange", moved);
    const asking = setInterval(() => { if (!document.hidden) moved(); }, COMPARES_MS);
    return () => {
      clearInterval(asking);
      removeEventListener("online", ask);
      removeEventListener("hashchange", moved);
    };
  }, [held]);

  const place = unit === null ? null : { rehearsal: unit.rehearsal, title: label(/^title (.*)$/m.exec(unit.rules)?.[1] ?? unit.election) };
  if (isUnprotected(place)) return <Unprotected place={place} />;
  if (isArchived) return <Frame place={place}><Archived unit={id} /></Frame>;
  if (!isReady) return <Frame place={null}><p role="status">…</p></Frame>;
  return (
    <Frame place={place} kind={held === null ? "plain" : "calm"}>
      {held !== null && unit === null && problem !== null && <h1>{say.title}</h1>}
      {/* With a stored form she needs no answer until she sends. */}
      {problem !== null && (problem !== words.noAnswer || unit === null) && <Says what="wrong">{problem}</Says>}
      {held === null && <Leftovers />}
      {held === null && left !== null && <StillSending election={left.election} />}
      {held !== null && unit === null && [null, words.noAnswer].includes(problem) && <OtherWays />}
      {held === null ? <TypeCard take={take} />
        : unit !== null ? <Night key={held.name} held={held} unit={unit} form={latest?.unit === unit.unit ? latest : unit} readForm={() => void formOf(unit.unit, "no-cache", unit).then(learn, () => undefined)} opensAt={opensAt} leave={leave} />
          : problem === null ? <p role="status">{words.waitingForNode}</p>
            : <button class="second" type="button" onClick={leave}>{say.no}</button>}
    </Frame>
  );
}

/** Finds the owner of a typed card. The nodes know the card's public key. Rejects if no node answers. */
async function ownerOf({ seed, election }: Typed): Promise<Card | { wrong: string }> {
  const { genesis, rehearsal } = await get<NodeStatus>("/v1/status");
  const other = { wrong: say.otherElection(rehearsal) };
  const fingerprint = fingerprintOf(fromHash(genesis) ?? new Uint8Array());
  if (election !== null && !fingerprint.startsWith(election)) return other;
  const owner = await get<CardOwner>(`/v1/cards/${hex(await publicKey(seed))}`).catch(ifRefused(404, null));
  // The next rehearsal at this address may have the same name and precincts.
  return owner === null ? other : { name: owner.name, seed, election: rehearsal ? fingerprint : null };
}

/** The message for groups that are wrong. */
function wrongWith(typed: Typed | BadCard): string | null {
  if ("symbol" in typed) return say.cardSymbol(typed.symbol, typed.group);
  if ("misread" in typed) return say.misread(typed.misread.join(", "));
  return "length" in typed ? say.cardLength(typed.length, typed.groups) : null;
}

/** The form for typing a card's groups, for phones whose camera reads no codes. */
function TypeCard({ take }: { take: (card: Card) => Promise<void> }) {
  const [groups, setGroups] = useState("");
  const [problem, setProblem] = useState<string | null>(null);
  const typed = readTyped(groups);
  const isUnfinished = "length" in typed;
  const open = async (): Promise<void> => {
    if (!("seed" in typed)) return setProblem(wrongWith(typed));
    try {
      const card = await ownerOf(typed);
      if ("wrong" in card) return setProblem(card.wrong);
      if (unitOf(card) === null) return setProblem(say.noCard);
      await take(card);
    } catch {
      setProblem(words.noAnswer);
    }
  };
  useEffect(() => {
    const trying = problem === words.noAnswer ? setInterval(() => void open(), AGAIN_MS) : undefined;
    return () => clearInterval(trying);
  }, [problem]);
  const shown = problem ?? (isUnfinished ? null : wrongWith(typed));
  return (
    <form onSubmit={(event) => { event.preventDefault(); void open(); }}>
      <h1>{say.title}</h1>
      <p>{say.lede}</p>
      <p>{say.openCard}</p>
      <p>
        <label for="groups">{say.groups}</label>
        <textarea id="groups" class="card" required autocomplete="off" autocapitalize="characters" spellcheck={false} enterkeyhint="go" translate={false} value={groups}
          onInput={({ currentTarget }) => { setGroups(currentTarget.value); setProblem(null); }}
          onKeyDown={(event) => { if (event.key === "Enter") { event.preventDefault(); void open(); } }} />
        <small role="status">{shown === null && !isUnfinished ? say.cardRight : ""}</small>
      </p>
      {shown !== null && <Says what="wrong">{shown}</Says>}
      {problem === words.noAnswer && <OtherWays />}
      <div class="row"><button type="submit">{say.openIt}</button></div>
      <p><a href="?practice">{say.practise}</a></p>
      {isSecureContext && <p class="soft">{say.install}</p>}
    </form>
  );
}

// Practice needs no card and stores nothing. Opening a card ends it.
const isPractice = new URLSearchParams(location.search).has("practice");
if (isPractice && scanned !== null) history.replaceState(null, "", location.pathname);
document.title = say.title;
keepOffline();
// This address may fail at any moment, and the stored page may next be opened while it is dead.
if (members().length === 0) void learnNodes();
render(isPractice && scanned === null ? <Practice /> : <App />, document.body);
