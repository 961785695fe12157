/** Finds the precinct of a paper sheet: by a hand scanner, a camera, a picture, or its name. */
import { useEffect, useRef, useState } from "preact/hooks";
import { Button } from "../../shared/elements.tsx";
import { isOfElection, parseSheetCode, type SheetCode } from "../../shared/sheet/code.ts";
import { codeOnImage } from "../../shared/sheet/image.ts";
import { useFocus, useNext } from "../focus.ts";
import { FindPlace } from "../place.tsx";
import { Problem } from "../problem.tsx";
import { type Outcome, type Precinct, readPrecinct, whyUnread } from "./precinct.ts";
import { say } from "./words.ts";

/** What a scanner types. A card may lie among the sheets, and its link has a secret that no search may send. */
const SCANNED = /tally\d|https?\W|PRIVATE\WKEY/i;

/** The words of a search that were still in the field when the scanner typed. */
const LEFT_OVER = /^.*(?=TALLY\d )/;

interface Props {
  genesis: string;
  /** What became of the last sheet. It gives way to a problem, which is about the next one. */
  last?: Outcome | null;
  open: (precinct: Precinct) => void;
}

export function FindSheet({ genesis, last = null, open }: Props) {
  const [problem, tell] = useState<string | null>(null);
  const [isFilming, setFilming] = useState(false);
  useFocus();
  useNext([problem]);
  const choose = (id: string): void => {
    tell(null);
    readPrecinct(id).then(open, (error: unknown) => tell(whyUnread(id, error)));
  };
  const take = (code: SheetCode | null, otherwise: string): void => {
    setFilming(false);
    if (code === null) tell(otherwise);
    else if (!isOfElection(code, genesis)) tell(say.otherElection);
    else if (code.unit === null) tell(say.spare);
    else choose(code.unit);
  };
  const film = (): void => setFilming(!isFilming);
  const pick = async (field: HTMLInputElement): Promise<void> => {
    const file = field.files?.[0];
    if (file === undefined) return;
    tell(null);
    take(await codeOnImage(file), say.noCodeOnPicture);
    field.value = "";
  };
  return (
    <>
      {last !== null && problem === null && (
        <p role="status" class={last.pile === "checked" ? "done" : "again"}>
          {last.sentence} <b>{say.piles[last.pile]}</b>
        </p>
      )}
      <FindPlace
        choose={choose}
        scanner={{
          label: say.find,
          types: SCANNED,
          take: (text) => take(parseSheetCode(text.replace(LEFT_OVER, "")), say.noSheetCode),
        }}
      />
      <Problem text={problem} what={problem === say.spare ? "again" : "wrong"} />
      <div class="row">
        {mayUseCamera() && <Button class="second" text={isFilming ? say.stopCamera : say.useCamera} onClick={film} />}
        <label class="button second pick">
          {say.usePicture}
          <input type="file" accept="image/*" onChange={({ currentTarget }) => void pick(currentTarget)} />
        </label>
      </div>
      {isFilming && <Camera found={(code) => take(code, say.noSheetCode)} failed={() => take(null, say.noCamera)} />}
    </>
  );
}

/** The pause between two searches, in which the page answers to keys and clicks. */
const PAUSE_MS = 300;

/** Browsers offer cameras only in a secure context. */
const mayUseCamera = (): boolean => "mediaDevices" in navigator;

/** Looks for a sheet's code with this device's camera. No picture leaves the page. */
function Camera({ found, failed }: { found: (code: SheetCode) => void; failed: () => void }) {
  const video = useRef<HTMLVideoElement>(null);
  useEffect(() => {
    const opening = navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: 1920 } });
    const search = async (stream: MediaStream): Promise<void> => {
      if (video.current !== null) video.current.srcObject = stream;
      while (video.current !== null) {
        const code = video.current.videoWidth === 0 ? null : await codeOnImage(video.current);
        if (code !== null && video.current !== null) return found(code);
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
    };
    void opening.then(search, failed);
    return () => void opening.then(stop, () => undefined);
  }, []);
  return (
    <>
      <p role="status">{say.holdCode}</p>
      <video class="camera" ref={video} autoplay muted playsInline />
    </>
  );
}

function stop(stream: MediaStream): void {
  for (const track of stream.getTracks()) track.stop();
}
