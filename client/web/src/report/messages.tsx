/** What headquarters tells this chair. */
import { useEffect, useState } from "preact/hooks";
import { time } from "../shared/words/report/index.ts";
import type { Call, Place } from "./call.ts";
import { say } from "./headquarters-words.ts";
import { type Message, verifiedMessage } from "./message.ts";
import { progressOf, readMessages, tellProgress } from "./progress.ts";
import { type Held } from "../shared/report/storage.ts";
import { keep, kept } from "../shared/kept.ts";

/** How many read messages this phone keeps. */
const KEPT = 10;

export function Messages({ held, place, unread }: { held: Held; place: Place; unread: Call["messages"] }) {
  const [verified, setVerified] = useState<readonly Message[]>([]);
  const [earlier, setEarlier] = useState(kept<Message[]>(readMessages(place)) ?? []);
  const isNew = ({ number }: { number: number }): boolean => number > progressOf(place).read;
  const numbers = (unread ?? []).map(({ number }) => number).join();
  useEffect(() => {
    const coming = (unread ?? []).filter((sent) => isNew(sent) && !verified.some(({ number }) => number === sent.number));
    // A message that cannot be verified is not shown. The next update tries again, because the reason may be that no
    // node answered.
    for (const sent of coming) {
      void verifiedMessage(sent, { genesis: place.genesis, printed: held.election }).then(
        (message) => setVerified((now) => [...now.filter(({ number }) => number !== message.number), message].sort((one, other) => one.number - other.number)),
        () => undefined,
      );
    }
  }, [unread, numbers]);
  const shown = verified.filter(isNew);
  const markRead = (): void => {
    const all = [...earlier, ...shown].slice(-KEPT);
    keep(readMessages(place), all);
    setEarlier(all);
    void tellProgress(held, place, { read: Math.max(...shown.map(({ number }) => number)) }).catch(() => undefined);
    setVerified([]);
  };
  return (
    <>
      {shown.length > 0 && (
        <section class="panel again said" role="status">
          <h2>{say.fromHeadquarters}</h2>
          {shown.map((message) => <Text key={message.number} message={message} />)}
          <button type="button" onClick={markRead}>{say.haveRead}</button>
        </section>
      )}
      {earlier.length > 0 && (
        <details class="quiet">
          <summary>{say.earlierMessages(earlier.length)}</summary>
          {earlier.map((message) => <Text key={`${message.number} ${message.time}`} message={message} />)}
        </details>
      )}
    </>
  );
}

const Text = ({ message }: { message: Message }) => (
  <>
    <p class="soft">{message.isAnswer ? say.answerAt(time(new Date(message.time))) : say.messageAt(time(new Date(message.time)))}</p>
    <p class="text" dir="auto">{message.text}</p>
  </>
);

/** The chair's own questions that have no answer yet. */
export const Asked = ({ asked }: { asked: Call["asked"] }) => (
  <>{(asked ?? []).map((question) => <p key={question} role="status"><strong>{say.youAsk}</strong> <span dir="auto">{question}</span> <span class="soft">{say.answerComes}</span></p>)}</>
);
