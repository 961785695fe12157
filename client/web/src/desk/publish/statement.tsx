/** The button that saves the statement of the certified result. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { reasonOf } from "../../shared/api.ts";
import { Problem } from "../problem.tsx";
import { readFile } from "../session.ts";
import { say } from "./words.ts";

export function Statement(): JSX.Element {
  const [isWaiting, setWaiting] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const save = async (): Promise<void> => {
    setWaiting(true);
    setProblem(null);
    try {
      const href = URL.createObjectURL(await readFile("/v1/headquarters/statement"));
      Object.assign(document.createElement("a"), { href, download: "statement.pdf" }).click();
    } catch (error) {
      setProblem(reasonOf(error));
    }
    setWaiting(false);
  };
  return (
    <>
      <button type="button" disabled={isWaiting} onClick={() => void save()}>
        {say.statement}
      </button>
      <Problem text={problem} />
    </>
  );
}
