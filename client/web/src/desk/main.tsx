/**
 * Headquarters: calls, photographs, reviews and the room. People need a card, but no phone. The bar above every view
 * shows the queues. The person's current item fills the rest of the screen.
 */
import { render } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { reasonOf } from "../shared/api.ts";
import { Frame, Says, Unprotected, isUnprotected } from "../shared/frame.tsx";
import { codeOfHex } from "../shared/hex.ts";
import { keepOffline } from "../shared/offline.ts";
import { useRenewal } from "../shared/renewal.ts";
import { useRepeated } from "../shared/repeated.ts";
import { learnNodes } from "../shared/submission/nodes.ts";
import { showTimesIn, time, words } from "../shared/words/index.ts";
import { Bar, type View, viewsOf } from "./bar.tsx";
import { Call } from "./call.tsx";
import { Chairs } from "./chairs/board.tsx";
import type { Selection } from "./chairs/state.ts";
import { Confirm, type Question } from "./confirm.tsx";
import { Enter } from "./enter.tsx";
import type { Does, CurrentItem, KeepDraft } from "./current-item.ts";
import { type SigningKey, ownKey } from "./keys.ts";
import { NewCard } from "./new-card.tsx";
import { draftAt } from "./paper/draft.ts";
import { Paper } from "./paper/paper.tsx";
import { Photo } from "./photo.tsx";
import { Problem } from "./problem.tsx";
import { Publish } from "./publish/publish.tsx";
import { Waiting } from "./queue.tsx";
import { follow, oldSince } from "./reader.ts";
import { Readiness } from "./readiness/readiness.tsx";
import { pause } from "./recorder.ts";
import { Review } from "./review/review.tsx";
import { Room } from "./room/room.tsx";
import { SupervisorRequest } from "./room/supervisor-request.tsx";
import { SecurityKeys } from "./security-keys.tsx";
import { type Act, type Desk, type Me, act, endSession, isCutOff, isSignedIn, lock, look, signOut, takeCard } from "./session.ts";
import { isAsked, open } from "./sheets/filter.ts";
import { Sheets } from "./sheets/sheets.tsx";
import { SignOut } from "./sign-out.tsx";
import { hasKeys } from "./touch.ts";
import { forgetTyped } from "./typed.ts";
import { say } from "./words.ts";

/** The time between two requests for the queues. Their answers tell the other documents when to be read again. */
const LOOKS_MS = 2_500;
/** The time between two heartbeats. If three are missing, a node gives this desk's item to another person. */
const STAYS_MS = 45_000;
/** A desk that is not used for this long is locked. After the same time again, the nodes end its session. */
const LOCKS_MS = 5 * 60_000;

/** How long the mailbox may remain unread. The alert TallyMailboxUnread has the same limit. */
const UNREAD_SECONDS = 120;

/** The item that an act has closed, if the person can undo it, and the text about it. */
function undoable(what: Act): { item: number; says: string } | null {
  if (typeof what === "string") return null;
  if ("end" in what && typeof what.end.ending === "string") return { item: what.end.item, says: say.closed };
  if ("later" in what) return { item: what.later.item, says: say.left };
  return "hand_over" in what ? { item: what.hand_over.item, says: say.handedOver } : null;
}

/** Whether the item may come back after this act. The page then shows the draft, so the draft must be complete. */
const needsDraft = (what: Act): boolean => undoable(what) !== null || (typeof what === "object" && "read" in what);

/** Whether the page sends an act by itself. It leaves the messages about the person's last act. */
const isInBackground = (what: Act): boolean => typeof what === "object" && ("keep" in what || "adjust" in what);

/** Whether an act concerns other people or a precinct. It changes neither the current item nor the view. */
const isAboutOthers = (what: Act): boolean => typeof what === "object" && ["assign", "give", "comment", "admit", "unlock", "dismiss"].some((name) => name in what);

function App() {
  const [desk, setDesk] = useState<Desk | null>(null);
  const [own, setOwn] = useState<SigningKey | null>(null);
  const [isLocked, setLocked] = useState(false);
  const [question, setQuestion] = useState<Question | null>(null);
  const [chosen, choose] = useState<View | null>(null);
  /** The chairs whom the room has asked for. */
  const [selection, select] = useState<Selection | null>(null);
  /** Why the last request for the queues failed. */
  const [silence, setSilence] = useState<string | null>(null);
  /** Why the last act was refused. Shown until the next act. */
  const [refusal, setRefusal] = useState<string | null>(null);
  /** The code of a report that was just recorded, and how the chair gets it. */
  const [code, setCode] = useState<{ code: string; sentence: string } | null>(null);
  /** The outcome of the last item, if it has no code. It has its time, because others go on with the item. */
  const [outcome, setOutcome] = useState<string | null>(null);
  /** The item that this person closed or left last, which can be undone. */
  const [closed, setClosed] = useState<{ item: number; says: string } | null>(null);
  const touched = useRef(Date.now());
  const hasRung = useRef(false);
  /** The review that was opened from the pile of paper. Its end leads back there. */
  const fromPaper = useRef<number | undefined>(undefined);
  const [title, setTitle] = useState("");
  const [hosts, setHosts] = useState<readonly string[]>([]);
  const owner = useRef<Me | null>(null);
  const drafts = useRef(new Set<KeepDraft>()).current;

  const take = (seen: Desk, isAfterAct = false): void => {
    setSilence(null);
    if (seen.me === null && owner.current !== null) {
      // Typed figures remain on this page until their owner returns, even if another person has ended the session.
      if (isSignedIn()) endSession();
      return setLocked(true);
    }
    owner.current = seen.me;
    setDesk(seen);
    if (seen.me !== null) follow(seen.version ?? undefined, isAfterAct);
  };
  const does: Does = async (what, tell = setRefusal) => {
    touched.current = Date.now();
    if (!isInBackground(what)) { setRefusal(null); setOutcome(null); }
    for (const keep of needsDraft(what) ? [...drafts] : []) if (!(await keep(tell))) return null;
    // A request for the queues may bring the new call before the answer does.
    if (what === "take_call") hasRung.current = true;
    try {
      const seen = await act(what);
      if (seen.item === null) hasRung.current = false;
      take(seen, !isInBackground(what));
      if (seen.item !== null && !isAboutOthers(what) && !isInBackground(what)) { setCode(null); choose(seen.item.queue); }
      if (seen.item === null && fromPaper.current !== undefined) choose("paper");
      if (seen.item?.id !== fromPaper.current) fromPaper.current = chosen === "paper" && seen.item?.queue === "review" ? seen.item.id : undefined;
      if (!isInBackground(what)) setClosed(undoable(what));
      return seen;
    } catch (error) {
      if (what === "take_call") hasRung.current = false;
      tell(reasonOf(error));
      return null;
    }
  };

  const lockDesk = (): void => { lock(); setLocked(true); };

  useRepeated(() => void look().then((seen) => take(seen), (error: unknown) => setSilence(reasonOf(error))), LOOKS_MS);
  useEffect(() => {
    const touch = (): void => { touched.current = Date.now(); };
    const staying = setInterval(() => {
      if (!isSignedIn() || owner.current === null) return;
      if (Date.now() - touched.current < LOCKS_MS) return void act("stay").catch(() => undefined);
      lockDesk();
    }, STAYS_MS);
    // A person who reads a photograph may only move the mouse or the picture.
    const kinds = ["keydown", "pointerdown", "pointermove", "wheel"];
    for (const kind of kinds) addEventListener(kind, touch, { passive: true });
    return () => { clearInterval(staying); for (const kind of kinds) removeEventListener(kind, touch); };
  }, []);
  const isSilent = silence !== null;
  useEffect(() => void learnNodes().then((node) => { if (node !== null) { showTimesIn(node.time_zone); setTitle(node.title); setHosts(node.page_hosts ?? []); } }, () => undefined), [isSilent, desk?.me?.number]);
  // A supervisor has assigned this person to another queue.
  const queue = desk?.me?.queue;
  useEffect(() => choose(null), [queue]);
  const number = desk?.me?.number;
  // The next person sees nothing about this one's items.
  useEffect(() => { for (const clear of [setRefusal, setOutcome, setClosed, setCode]) clear(null); }, [number]);
  useEffect(() => {
    setOwn(null);
    if (desk === null || desk.me === null || isLocked) return;
    const { me } = desk;
    if (desk.item === null && draftAt(desk) !== null) choose("paper");
    let isHere = true;
    const take = async (): Promise<void> => {
      // Without a key no entry can be signed, so this is repeated until there is one.
      for (let made: SigningKey | null | undefined; isHere && made === undefined;) {
        made = await takeCard(me).then(() => ownKey(desk)).catch(() => undefined);
        if (made === undefined) await pause();
        else if (isHere) setOwn(made);
      }
    };
    void take();
    return () => { isHere = false; };
  }, [number, isLocked]);

  useRenewal(() => desk?.me === null && !isLocked);
  const place = desk === null ? null : { rehearsal: desk.rehearsal, title };
  if (desk === null) return <Frame place={null} kind="calm"><p role="status">{silence ?? words.waitingForNode}</p></Frame>;
  if (isUnprotected(place)) return <Unprotected place={place} />;
  const { me, item } = desk;
  const leave = (): void => void signOut().then(() => {
    owner.current = null;
    setLocked(false);
    choose(null);
    forgetTyped();
    // No node may answer.
    setDesk({ ...desk, me: null, item: null });
  });
  const enter = <Enter owner={me} leave={leave} take={(seen) => { setLocked(false); touched.current = Date.now(); take(seen); }} />;
  if (me === null) return <Frame place={place} kind="calm">{enter}</Frame>;
  const counting = me.keys.some(({ vkey, in_force: counts }) => counts && vkey === own?.vkey) ? own : null;
  const current: CurrentItem | null = item === null ? null : {
    desk, item, own: counting, does, drafts, ended: (leaf, sentence) => setCode({ code: codeOfHex(leaf), sentence }), hasRung: hasRung.current,
    told: (sentence) => { setClosed(null); setOutcome(`${time(new Date())}: ${sentence}`); },
  };
  const asked = isAsked(location.search) && viewsOf(me).includes("sheets") ? "sheets" : null;
  const view = chosen ?? item?.queue ?? asked ?? me.queue ?? viewsOf(me)[0] ?? "calls";
  const old = silence === null ? oldSince() : null;
  const isIdle = item === null && (view !== "paper" || me.role === "reviewer");
  return (
    <Frame place={place} kind={isLocked ? "calm" : "desk"}>
      {isLocked && enter}
      {question !== null && !isLocked && <Confirm me={me} question={question} close={() => setQuestion(null)} />}
      <div hidden={isLocked}>
        <Bar desk={desk} me={me} view={view} choose={(one) => { select(null); choose(one); }}><button class="plain" type="button" onClick={lockDesk}>{say.lock}</button><SignOut current={isLocked ? null : current} leave={leave} /></Bar>
        <div class="notices">
          <SupervisorRequest desk={desk} does={does} />
          {silence !== null && <Says what="wait">{silence} {say.untrusted}</Says>}
          {silence === null && isCutOff() && <Says what="wait">{say.cutOff}</Says>}
          {old !== null && <Says what="wait">{say.oldParts(time(old))}</Says>}
          <Problem text={refusal} />
          {!isLocked && <NewCard />}
          {(desk.mailbox_silent_seconds ?? 0) > UNREAD_SECONDS && <Says what="again">{say.mailboxUnread(desk.mailbox_silent_seconds ?? 0)}</Says>}
          {own !== null && counting === null && <Says what="again">{desk.embargoed ? say.keyWaitsToRead : say.keyWaits} {say.keyId(own.vkey.split("+")[1] ?? "")}</Says>}
          {code !== null && isIdle && <div class="panel done" role="status"><p>{code.sentence}</p><span class="code">{code.code}</span></div>}
          {outcome !== null && isIdle && <Says what="done">{outcome}</Says>}
          {closed !== null && isIdle && <p class="undo wait" role="status">{closed.says} <button class="plain" type="button" onClick={() => void does({ reopen: { item: closed.item } })}>{say.reopen}</button></p>}
        </div>
        {/* The current item keeps its state while another view is open. */}
        {current !== null && <div class="item" hidden={current.item.queue !== view}><ItemView key={`${me.number} ${current.item.id}`} current={current} /></div>}
        {view === "publish" ? <div class="view"><Publish desk={desk} own={counting} does={does} /></div>
          : view === "room" ? <Room desk={desk} does={does} confirm={setQuestion} show={(unit) => { open(unit); choose("sheets"); }} isSilent={isSilent} showQueue={choose} showChairs={(list, county = "") => { select({ list, county }); choose("chairs"); }} />
          : view === "chairs" ? <div class="view"><Chairs selection={selection} desk={desk} me={me} own={counting} does={does} /></div>
          : view === "readiness" ? <Readiness isRehearsal={desk.rehearsal} showChairs={() => choose("chairs")} />
          : view === "paper" ? <Paper key={me.number} desk={desk} own={counting} does={does} />
          : view === "sheets" ? <Sheets desk={desk} does={does} />
          : current?.item.queue !== view && <Waiting key={view} desk={desk} queue={view} does={does} />}
        {isIdle && hasKeys() && <div class="view idle"><SecurityKeys me={me} hosts={hosts} does={does} confirm={setQuestion} /></div>}
      </div>
    </Frame>
  );
}

function ItemView({ current }: { current: CurrentItem }) {
  const { photo, review } = current.item.matter;
  return review !== undefined ? <Review current={current} /> : photo !== undefined ? <Photo current={current} /> : <Call current={current} />;
}

document.title = say.title;
keepOffline();
render(<App />, document.body);
