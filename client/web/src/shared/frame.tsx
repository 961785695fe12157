/** What every page has: the mark of a rehearsal, the election's title, and the links to the other pages. */
import "./older.ts";
import "./elsewhere.ts";
import "./translation.ts";
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { watchRehearsal } from "./rehearsal.ts";
import { language, switchLanguage, words } from "./words/report/index.ts";

type Links = readonly (readonly [address: string, name: string])[];

const LINKS: Links = [
  ["/", words.board],
  ["/check", words.checkReceipt],
  ["/feeds", words.feeds],
];

interface Props {
  place: { rehearsal: boolean; title?: string | undefined } | null;
  /** `calm` has no links, which a person who enters a sheet does not need. `desk` has its own bar instead of a header. */
  kind?: "plain" | "calm" | "results" | "desk";
  links?: Links | undefined;
  /** Replaces the line that marks a rehearsal. */
  banner?: string;
  footer?: ComponentChildren;
  children: ComponentChildren;
}

export function Frame({
  place,
  kind = "plain",
  links = LINKS,
  banner = place?.rehearsal === true ? words.rehearsal : "",
  footer = false,
  children,
}: Props) {
  return (
    <>
      {kind !== "desk" && (
        <header class={kind}>
          {banner !== "" && <div class="rehearsal">{banner}</div>}
          <div class="line">
            <strong>{place?.title || "Tally"}</strong>
            <nav class="quiet" aria-label={words.pages}>
              {kind !== "calm" &&
                links.map(([address, name]) => (
                  <a
                    key={address}
                    class="page"
                    href={address}
                    aria-current={[location.pathname, "#"].includes(address) ? "page" : undefined}
                  >
                    {name}
                  </a>
                ))}
              <OtherLanguage />
            </nav>
          </div>
        </header>
      )}
      <main class={kind}>
        <RestartNotice />
        {children}
      </main>
      {footer !== false && (
        <footer>
          <div>{footer}</div>
        </footer>
      )}
    </>
  );
}

const restart = watchRehearsal();

/** Says why the page has started again, until the reader goes on. */
function RestartNotice() {
  const [shown, setShown] = useState(restart);
  useEffect(() => {
    for (const event of ["submit", "hashchange"]) addEventListener(event, () => setShown(null), { once: true });
  }, []);
  return shown === null ? null : (
    <p class="again restarted" role="status">
      <b>!</b> {words.restarted[shown]}
    </p>
  );
}

/** Whether a live election's page came over a connection on which others can change it. No card may be used there. */
export const isUnprotected = (place: Props["place"]): boolean => place?.rehearsal === false && !isSecureContext;

export const Unprotected = ({ place }: Pick<Props, "place">) => (
  <Frame place={place} kind="calm">
    <Says what="wrong">{words.unprotected}</Says>
  </Frame>
);

export function OtherLanguage() {
  const other = language === "es" ? "en" : "es";
  const follow = (event: MouseEvent): void => {
    event.preventDefault();
    switchLanguage();
  };
  return (
    <a href={`?lang=${other}`} lang={other} onClick={follow}>
      {words.otherLanguage}
    </a>
  );
}

export const SHAPES = { done: "✓", again: "!", wrong: "✕", wait: "…" };

/** A sentence whose meaning is also shown by a colour, a shape and a word. A missing answer is nobody's mistake. */
export function Says({ what, children }: { what: keyof typeof SHAPES; children: ComponentChildren }) {
  const isSilence = [children].flat().some((child) => child === words.noAnswer);
  const meaning = isSilence ? "wait" : what;
  const role = meaning === "wrong" ? "alert" : meaning === "wait" ? "status" : undefined;
  return (
    <p class={meaning} role={role}>
      <b>
        {SHAPES[meaning]} {words.meaning[meaning]}
      </b>{" "}
      {children}
    </p>
  );
}

export const Warnings = ({ sentences }: { sentences: readonly string[] }) =>
  sentences.map((sentence) => (
    <Says key={sentence} what="again">
      {sentence}
    </Says>
  ));
