/** The sign-in page. People enter a card and a PIN, or tell a code to a supervisor who lets them in. */
import { useEffect, useRef, useState } from "preact/hooks";
import { Refused, reasonOf } from "../shared/api.ts";
import { Says } from "../shared/frame.tsx";
import { secret } from "../shared/secret.ts";
import { forgetKeys } from "./keys.ts";
import { Problem } from "./problem.tsx";
import { type Desk, type Holder, type Me, forgetPeople, holderOf, knock, lastNumber, nameStation, signIn, station } from "./session.ts";
import { hasKeys, touchIn } from "./touch.ts";
import { say } from "./words.ts";

/** For this long supervisors see a request to be let in. Crate `headquarters` has the same limit. */
const REQUEST_MS = 10 * 60_000;

/** The code of a scanned card, until its holder has signed in. */
let scanned = /^#card=([0-9A-Za-z-]+)$/.exec(secret)?.[1] ?? "";

/** `owner` is the person who left this desk with an unfinished item. */
export function Enter({ take, leave, owner }: { take: (desk: Desk) => void; leave: () => void; owner: Me | null }) {
  const [card, setCard] = useState(scanned || lastNumber());
  const [pin, setPin] = useState("");
  const [repeated, setRepeated] = useState("");
  const [first, setFirst] = useState<Holder | null>(null);
  const [place, setPlace] = useState(station());
  const [problem, setProblem] = useState<string | null>(null);
  const attempt = async (work: () => Promise<void>): Promise<void> => {
    nameStation(place);
    setProblem(null);
    await work().catch((error: unknown) => setProblem(reasonOf(error)));
  };
  /** The first use of a card chooses its PIN. Nobody can look it up later, so it is entered twice. */
  const enter = async (): Promise<void> => {
    const holder = await holderOf(card);
    if (!holder.has_pin) {
      if (isTrivial(pin, holder.number)) throw new Refused(422, say.trivialPin);
      setFirst(holder);
      if (first === null) return;
      setRepeated("");
      if (pin !== repeated) throw new Refused(422, say.pinsDiffer);
    }
    const desk = await signIn(card, pin);
    scanned = "";
    take(desk);
  };
  const again = useRef<HTMLInputElement>(null);
  useEffect(() => again.current?.focus(), [first]);
  const isKnown = card !== "";
  return (
    <>
      <h1>{say.signInTitle}</h1>
      {owner !== null ? <Says what="again">{lastNumber() === "" ? say.ended(owner.name) : say.locked(owner.name)}</Says> : <p>{say.signInLede}</p>}
      <form onSubmit={(event) => { event.preventDefault(); void attempt(enter); }}>
        <p><label for="card">{say.card}</label><input id="card" required autocomplete="off" spellcheck={false} autofocus={!isKnown} value={card} onInput={({ currentTarget }) => { setCard(currentTarget.value); setFirst(null); }} /></p>
        <p><label for="pin">{say.pin}</label><input id="pin" required type="password" inputmode="numeric" pattern="[0-9]{4,}" autocomplete="off" autofocus={isKnown} value={pin} onInput={({ currentTarget }) => setPin(currentTarget.value)} /></p>
        {first !== null && (
          <div class="again"><p>{say.firstUse(first.name)}</p>
            <p><label for="repeated">{say.pinRepeated}</label><input id="repeated" ref={again} required type="password" inputmode="numeric" autocomplete="off" value={repeated} onInput={({ currentTarget }) => setRepeated(currentTarget.value)} /></p></div>
        )}
        <p><label for="station">{say.station}</label><input id="station" required autocomplete="off" value={place} onInput={({ currentTarget }) => setPlace(currentTarget.value)} /></p>
        <Problem text={problem} />
        <div class="row">
          <button type="submit">{say.signIn}</button>
          {hasKeys() && <button class="second" type="button" title={say.touchHint} onClick={() => void attempt(async () => take(await touchIn(Number(card))))}>{say.touch}</button>}
        </div>
      </form>
      {owner === null && <AskIn attempt={attempt} />}
      {owner !== null && lastNumber() === "" && <p><button class="plain" type="button" onClick={leave}>{say.withoutThatCard}</button></p>}
      <Forget />
    </>
  );
}

/** The form for people without a card. They use the PIN when they return to this desk. */
function AskIn({ attempt }: { attempt: (work: () => Promise<void>) => Promise<void> }) {
  const [name, setName] = useState("");
  const [pin, setPin] = useState("");
  const [code, setCode] = useState<string | null>(null);
  const ask = async (): Promise<void> => {
    if (isTrivial(pin, null)) throw new Refused(422, say.trivialPin);
    setCode(await knock(name, pin));
  };
  const [hasLapsed, setLapsed] = useState(false);
  useEffect(() => {
    const lapse = code === null ? undefined : setTimeout(() => { setCode(null); setLapsed(true); }, REQUEST_MS);
    return () => clearTimeout(lapse);
  }, [code]);
  return (
    <details open={code !== null || hasLapsed}>
      <summary>{say.noCard}</summary>
      {code === null && (hasLapsed ? <Says what="again">{say.requestLapsed}</Says> : <p>{say.sameName}</p>)}
      {code === null ? (
        <form onSubmit={(event) => { event.preventDefault(); void attempt(ask); }}>
          <p><label for="name">{say.yourName}</label><input id="name" required autocomplete="off" value={name} onInput={({ currentTarget }) => setName(currentTarget.value)} /></p>
          <p><label for="guest-pin">{say.guestPin}</label><input id="guest-pin" required type="password" inputmode="numeric" pattern="[0-9]{4,}" autocomplete="off" value={pin} onInput={({ currentTarget }) => setPin(currentTarget.value)} /></p>
          <button class="second" type="submit">{say.askIn}</button>
        </form>
      ) : (
        <div class="panel again" role="status"><p>{say.tellThem}</p><strong>{code}</strong><p>{say.waitingForSupervisor}</p></div>
      )}
    </details>
  );
}

/** Removes this desk's name, and the signing keys that it has made for people with a security key. */
function Forget() {
  const [isSure, setSure] = useState(false);
  const [isDone, setDone] = useState(false);
  const forget = async (): Promise<void> => { forgetPeople(); await forgetKeys(); setDone(true); };
  if (isDone) return <p role="status">{say.forgotten}</p>;
  if (station() === "") return null;
  return <p><button class="plain" type="button" onBlur={() => setSure(false)} onClick={() => { if (isSure) void forget(); else setSure(true); }}>{isSure ? say.reallyForget : say.forget}</button></p>;
}

/**
 * Whether the digits repeat, rise or fall evenly, or are the number on the card. `pin.rs` in crate `headquarters` has
 * the same rule. The nodes cannot apply it to cards with a key, because they never see these cards' PINs.
 */
function isTrivial(pin: string, number: number | null): boolean {
  const digits = Array.from(pin, Number);
  const steps = digits.slice(1).map((digit, at) => (digit - (digits[at] ?? 0) + 10) % 10);
  const repeats = digits.some((_, at) => at > 0 && pin === pin.slice(0, at).repeat(pin.length / at));
  return new Set(steps).size <= 1 || repeats || Number(pin) === number;
}
