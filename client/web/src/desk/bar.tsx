/** The bar above every view: the queues with their waiting items, the other views, and the signed-in person. */
import type { ComponentChildren } from "preact";
import { OtherLanguage } from "../shared/frame.tsx";
import { words } from "../shared/words/index.ts";
import { say as chairs } from "./chairs/words.ts";
import { say as paper } from "./paper/words.ts";
import { together } from "./publish/act.ts";
import { say as readiness } from "./readiness/words.ts";
import { isLate } from "./room/queues.ts";
import type { Desk, Me, Queue } from "./session.ts";
import { say } from "./words.ts";

/** The view below the bar. */
export type View = Queue | "room" | "sheets" | "chairs" | "paper" | "publish" | "readiness";

export function viewsOf({ role }: Me): View[] {
  return role === "publisher"
    ? ["publish"]
    : role === "reviewer"
      ? ["review", "paper", "sheets"]
      : role === "supervisor"
        ? ["room", "chairs", "calls", "photos", "review", "paper", "sheets", "readiness"]
        : ["calls", "photos", "chairs", "paper"];
}

/** For reviews the nodes measure how long nobody has worked on any, which is no item's age. */
export const ageOfOldest = (queue: string, seconds: number | null): number | null =>
  queue === "review" ? null : seconds;

export function Bar({
  desk,
  me,
  view,
  choose,
  children,
}: {
  desk: Desk;
  me: Me;
  view: View;
  choose: (view: View) => void;
  children: ComponentChildren;
}) {
  const waiting = desk.proposals;
  const names = {
    ...say.queues,
    room: say.board,
    chairs: chairs.title,
    paper: paper.tab,
    readiness: readiness.title,
    sheets: say.sheets.title,
    publish: say.publishing(together(waiting).filter(({ first }) => first.number !== me.number).length),
  };
  const late = desk.queues.filter((one) => isLate(one) && !viewsOf(me).includes(one.queue));
  return (
    <nav class="bar" aria-label={say.title}>
      {desk.rehearsal ? (
        <strong class="rehearsal" title={words.rehearsal}>
          {say.rehearsal}
        </strong>
      ) : (
        <strong>{say.title}</strong>
      )}
      {viewsOf(me).map((one) => {
        const queue = desk.queues.find((queued) => queued.queue === one);
        return (
          <button key={one} type="button" aria-current={view === one ? "page" : undefined} onClick={() => choose(one)}>
            {names[one]}{" "}
            {queue !== undefined && (
              <span class={isLate(queue) ? "badge late" : "badge"}>
                {isLate(queue) && "! "}
                {say.waiting(
                  queue.waiting,
                  isLate(queue) ? queue.oldest_seconds : ageOfOldest(queue.queue, queue.oldest_seconds),
                )}
              </span>
            )}
          </button>
        );
      })}
      {late.map(({ queue, waiting, oldest_seconds: oldest }) => (
        <span key={queue} class="badge late">
          ! {say.queues[queue]} {say.waiting(waiting, oldest)}
        </span>
      ))}
      <span class="end">
        <span>
          {[me.name, me.station, me.role !== "supervisor" && me.role !== "publisher" && say.myCount(me.ended)]
            .filter(Boolean)
            .join(" · ")}
        </span>
        <OtherLanguage />
        {children}
      </span>
    </nav>
  );
}
