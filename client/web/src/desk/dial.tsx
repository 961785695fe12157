/** The first step of every call that headquarters makes: the number to dial, and the word to say. */
import { dialled, People } from "./chairs/contacts.tsx";
import { numbersOf } from "./current-item.ts";
import type { Item } from "./session.ts";
import { say } from "./words.ts";

interface Props {
  item: Item;
  reason: string;
  withoutNumber?: string;
}

/** `reason` is what the operator says after the word. */
export function Dial({ item, reason, withoutNumber = say.noNumber }: Props) {
  const [first, ...others] = numbersOf(item);
  return (
    <div class="dial">
      {first === undefined ? (
        <p class="again">{withoutNumber}</p>
      ) : (
        <p class="spoken">
          {say.dial}{" "}
          <a href={`tel:${dialled(first.phone)}`} translate={false}>
            {first.phone}
          </a>{" "}
          <small>{first.name}</small>
        </p>
      )}
      <p class="say">
        “{say.greeting}{" "}
        {typeof item.word === "string" && (
          <>
            {say.wordIs}{" "}
            <strong class="word" translate={false}>
              {item.word}
            </strong>
            .{" "}
          </>
        )}
        {reason}”
      </p>
      {typeof item.word === "string" && item.chair?.opened === null && <p class="soft">{say.withoutPage}</p>}
      {others.length > 0 && (
        <details>
          <summary>{say.otherNumbers}</summary>
          <People people={others} />
        </details>
      )}
    </div>
  );
}
