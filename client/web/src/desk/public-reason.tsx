/** Stops an act before its signature if its reason, which is public for ever, has private data. The nodes decide that. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { reasonOf } from "../shared/api.ts";
import { Button } from "../shared/elements.tsx";
import { effectOf } from "./act-effect.ts";
import { sentenceOf } from "./act-warnings/sentence.ts";
import type { Does } from "./current-item.ts";
import { Problem } from "./problem.tsx";
import { say } from "./words.ts";

interface ReasonCheck {
  /** Whether the act with this text may be signed. If not, `notice` says why. */
  passes: (text: string) => Promise<boolean>;
  notice: JSX.Element;
}

/** A refused `reason` stays in its field. If the act is about a `unit`, it can be saved as a private comment. */
export function useReasonCheck(reason: string, unit: string | null, does: Does): ReasonCheck {
  const [refused, setRefused] = useState<string | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const [saved, setSaved] = useState<string | null>(null);
  const passes = async (text: string): Promise<boolean> => {
    setProblem(null);
    try {
      const { warnings } = await effectOf(text, { isNew: true });
      const stop = warnings.find(({ code }) => code === "private_data");
      setRefused(stop === undefined ? null : reason);
      setProblem(stop === undefined ? null : sentenceOf(stop));
      return stop === undefined;
    } catch (error) {
      setProblem(reasonOf(error));
      return false;
    }
  };
  const save = async (id: string, text: string): Promise<void> => {
    if ((await does({ comment: { unit: id, text } }, setProblem)) !== null) setSaved(text);
  };
  const notice = (
    <>
      <Problem text={problem} />
      {refused !== null && unit !== null && (
        <p role="status">
          {saved === refused ? (
            say.savedAsComment
          ) : (
            <Button class="second" text={say.saveAsComment} onClick={() => void save(unit, refused)} />
          )}
        </p>
      )}
    </>
  );
  return { passes, notice };
}
