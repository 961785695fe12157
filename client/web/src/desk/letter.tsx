/** The mail with which a photograph arrived, and a reply to its sender. */
import type { Item } from "./session.ts";
import { say } from "./words.ts";

type Mail = NonNullable<NonNullable<Item["matter"]["photo"]>["mail"]>;

/** Opens the desk's own mail program with a prepared text, because nodes send no mail. */
const replyTo = (address: string, subject: string): string =>
  `mailto:${encodeURIComponent(address)}?subject=${encodeURIComponent(`Re: ${subject}`)}&body=${encodeURIComponent(say.replyText)}`;

export function Letter({ mail: { sender, subject, text }, isOpen }: { mail: Mail; isOpen: boolean }) {
  const address = /\S+@\S+$/.exec(sender)?.[0];
  return (
    <details open={isOpen}>
      <summary>{say.letter}</summary>
      <p><strong>{say.from}</strong> {sender}<br /><strong>{say.subject}</strong> {subject}</p>
      {text !== "" && <p class="letter" tabIndex={0}>{text}</p>}
      {address !== undefined && <p><a href={replyTo(address, subject)}>{say.reply}</a></p>}
    </details>
  );
}
