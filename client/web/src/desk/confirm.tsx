/** Asks for the PIN again before a change to who may work here. Nodes refuse it in an older session. */
import { useState } from "preact/hooks";
import { reasonOf } from "../shared/api.ts";
import { Problem } from "./problem.tsx";
import { type Desk, type Me, lastNumber, signIn } from "./session.ts";
import { Dialog } from "./sure.tsx";
import { hasKeys, touchIn } from "./touch.ts";
import { say } from "./words.ts";

/** `what` describes the change in a sentence; `work` makes it. */
export interface Question { what: string; work: () => Promise<unknown> }

export function Confirm({ me, question, close }: { me: Me; question: Question; close: () => void }) {
  const [pin, setPin] = useState("");
  // After a sign-in with a security key, this tab has no card.
  const [card, setCard] = useState(lastNumber());
  const [needsCard] = useState(card === "");
  const [problem, setProblem] = useState<string | null>(null);
  const attempt = async (signing: () => Promise<Desk>): Promise<void> => {
    setProblem(null);
    try {
      await signing();
    } catch (error) {
      setPin("");
      return setProblem(reasonOf(error));
    }
    close();
    await question.work();
  };
  return (
    <Dialog title={question.what} close={close}>
      <form onSubmit={(event) => { event.preventDefault(); void attempt(() => signIn(card, pin)); }}>
        {needsCard && <p><label for="card-again">{say.card}</label><input id="card-again" required autocomplete="off" spellcheck={false} value={card} onInput={({ currentTarget }) => setCard(currentTarget.value)} /></p>}
        <p><label for="again">{say.pinAgain}</label><input id="again" required autofocus type="password" inputmode="numeric" autocomplete="off" value={pin} onInput={({ currentTarget }) => setPin(currentTarget.value)} /></p>
        <Problem text={problem} />
        <div class="row">
          <button type="submit">{say.goOn}</button>
          {hasKeys() && <button class="second" type="button" onClick={() => void attempt(() => touchIn(me.number))}>{say.touch}</button>}
          <button class="plain" type="button" onClick={close}>{say.cancel}</button>
        </div>
      </form>
    </Dialog>
  );
}
