/**
 * Copies of paper sheets for the results page. One person covers the names on a photograph. The copy consists only of
 * pixels, so it contains no metadata and nothing under the covers. A second person checks it and signs too.
 */
import { useEffect, useState } from "preact/hooks";
import { reasonOf } from "../../shared/api.ts";
import { packed, sendParts } from "../../shared/report/photograph.ts";
import { textOf } from "../../shared/report/note.ts";
import type { components } from "../../schema.d.ts";
import { type SigningKey, alsoSigned, signed } from "../keys.ts";
import { Problem } from "../problem.tsx";
import { type Desk, look, picture, post, read } from "../session.ts";
import { type Cover, Covers, covered } from "./covers.tsx";
import { SigningPage } from "./page.tsx";
import { SignButton } from "../sign-button.tsx";
import { SureButton } from "../sure.tsx";
import { say } from "./words.ts";
import { signaturesIn } from "../../shared/lines.ts";
import { TIMED, useFollowed } from "../reader.ts";

type Scan = components["schemas"]["Scan"];

interface Props { desk: Desk; own: SigningKey | null }

/** The text that releases a copy, or withdraws a released one. The time comes from the nodes. */
async function scanText({ election, genesis }: Desk, { unit, original }: Scan, copy: Scan["copy"]): Promise<string> {
  const time = (await look()).time ?? Date.now();
  return textOf("precinct-tally/scan/v1", { election, genesis, unit, original, copy, time });
}

/** The photographed sheets, which are null until a node answers. `look` fetches them again. */
export function useScans(): { scans: readonly Scan[] | null; look: () => void } {
  const [scans, setScans] = useState<readonly Scan[] | null>(null);
  const look = (): Promise<void> => read<components["schemas"]["Scans"]>("/v1/headquarters/scans").then((found) => setScans(found.scans));
  useFollowed(look);
  return { scans, look: () => void look().catch(() => undefined) };
}

export function Scans({ desk, own, leave }: Props & { leave: () => void }) {
  const { scans, look } = useScans();
  const [chosen, choose] = useState<string | null>(null);
  const scan = scans?.find(({ original }) => original === chosen);
  if (scan !== undefined) return <Sheet key={`${scan.original} ${scan.state}`} scan={scan} desk={desk} own={own} close={() => { choose(null); look(); }} />;
  return (
    <SigningPage title={say.scans} leave={leave} isUnsigned={false}>
      <p>{say.scansLede}</p>
      {scans?.length === 0 && <p>{say.noScans}</p>}
      <ul class="plainly">{scans?.map(({ original, name, county, state }) => (
        <li key={original}><button class="plain" type="button" onClick={() => choose(original)}>{name} · {county}</button> {say.states[state as keyof typeof say.states]}</li>
      ))}</ul>
    </SigningPage>
  );
}

function Sheet({ scan, desk, own, close }: Props & { scan: Scan; close: () => void }) {
  const isWaiting = scan.state === "waiting";
  const shown = isWaiting || scan.state === "released" ? scan.copy?.hash ?? scan.original : scan.original;
  const [address, setAddress] = useState<string | null>(null);
  const [covers, setCovers] = useState<readonly Cover[]>([]);
  const [problem, setProblem] = useState<string | null>(null);
  const [isAgain, setAgain] = useState(false);
  const source = isAgain ? scan.original : shown;
  useEffect(() => {
    setAddress(null);
  }, [source]);
  // The first person's copy may still be on its way.
  useFollowed(async () => {
    if (address === null) await picture(source).then((found) => { setAddress(found); setProblem(null); }, (error: unknown) => setProblem(reasonOf(error)));
  }, [source, address === null], TIMED);
  const isOwn = own !== null && signaturesIn(scan.note ?? "").some(({ name }) => name === own.name);
  const attempt = async (work: (key: SigningKey) => Promise<void>): Promise<void> => {
    if (own === null) return setProblem(say.notConfirmed);
    setProblem(null);
    await work(own).then(close, (error: unknown) => setProblem(reasonOf(error)));
  };
  const release = (key: SigningKey): Promise<void> => covered(address ?? "", covers).then(async (canvas) => {
    const copy = await packed(canvas);
    const text = await scanText(desk, scan, { hash: copy.hash, media_type: "image/jpeg", bytes: copy.bytes.length });
    await post({ scan: { note: await signed(text, key) } });
    await sendParts(copy, () => undefined);
  });
  const isEditing = isAgain || scan.state === "uncovered" || scan.state === "withdrawn";
  return (
    <SigningPage title={`${scan.name} · ${scan.county}`} leave={close} isUnsigned={false}>
      <p>{isEditing ? say.coverNames : isWaiting ? (isOwn ? say.waitsForSecond : say.lookForNames) : say.isPublic}</p>
      {address !== null && (isEditing ? <Covers address={address} covers={covers} change={setCovers} /> : <img class="evidence" src={address} alt={say.sheetOf(scan.name)} />)}
      <Problem what="again" text={problem} />
      <div class="row">
        {isEditing && <SignButton disabled={address === null || covers.length === 0} sign={() => attempt(release)}>{say.signCopy}</SignButton>}
        {isWaiting && !isAgain && !isOwn && <SignButton disabled={address === null} sign={() => attempt(async (key) => { await post({ scan: { note: await alsoSigned(scan.note ?? "", key) } }); })}>{say.noNameShows}</SignButton>}
        {isWaiting && !isAgain && <button class="second" type="button" onClick={() => setAgain(true)}>{say.coverMore}</button>}
        {scan.state === "released" && <SureButton question={say.takesBackScan} work={() => attempt(async (key) => { await post({ scan: { note: await signed(await scanText(desk, scan, null), key) } }); })}>{say.takeBackScan}</SureButton>}
      </div>
    </SigningPage>
  );
}
