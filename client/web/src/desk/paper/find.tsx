/** Finds the precinct of a paper sheet: by a hand scanner, a camera, a picture, or its name. */
import { useState } from "preact/hooks";
import { isOfElection, parseSheetCode, type SheetCode } from "../../shared/sheet/code.ts";
import { codeOnImage } from "../../shared/sheet/image.ts";
import { useFocus, useNext } from "../focus.ts";
import { FindPlace } from "../place.tsx";
import { Problem } from "../problem.tsx";
import { Camera, mayUseCamera } from "./camera.tsx";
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
        {mayUseCamera() && (
          <button class="second" type="button" onClick={() => setFilming(!isFilming)}>
            {isFilming ? say.stopCamera : say.useCamera}
          </button>
        )}
        <label class="button second pick">
          {say.usePicture}
          <input type="file" accept="image/*" onChange={({ currentTarget }) => void pick(currentTarget)} />
        </label>
      </div>
      {isFilming && <Camera found={(code) => take(code, say.noSheetCode)} failed={() => take(null, say.noCamera)} />}
    </>
  );
}
