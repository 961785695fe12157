import { words } from "../shared/words/report/index.ts";
import type { Call } from "./call.ts";

/** The word by which she recognises a call from headquarters. */
export const CallWord = ({ word }: { word: Call["word"] | undefined }) =>
  typeof word !== "string" ? null : (
    <p>
      {words.report.callWord}{" "}
      <strong class="spoken" translate={false}>
        {word}
      </strong>
      . {words.report.noCallWord}
    </p>
  );
