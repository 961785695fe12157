/** The page for data editors and programs: the results as a table, its columns, and a working example. */
import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import python from "../../examples/follow.py";
import shell from "../../examples/follow.sh";
import { get, Refused } from "../shared/api.ts";
import { Frame, Says } from "../shared/frame.tsx";
import { addressOfContest, CONTEST, withContest } from "../shared/results/addresses.ts";
import { areOld, serverTime, useLive } from "../shared/results/live.ts";
import type { NodeStatus } from "../shared/submission/nodes.ts";
import { embargoStatus, embargoWords } from "../shared/words/embargo.ts";
import { findings } from "../shared/words/findings.ts";
import { day, language, time } from "../shared/words/language.ts";
import { en } from "./en.ts";
import { es } from "./es.ts";

const say = language === "es" ? es : en;

/** The paths that a cache for readers does not pass on. */
const OF_NODES = /^\/v1\/(feed|results\/events)/;

/** The paths that nodes refuse under embargo. */
const CLOSED = /^\/v1\/(feed|exports)/;

/** The paths that answer for one contest. */
const OF_ONE_CONTEST = /^\/v1\/(feed|results|timeline|exports\/(?!nist))/;

function Feeds() {
  const [node, setNode] = useState<NodeStatus | null>(null);
  const live = useLive(null);
  const { totals } = live;
  const [isCache, setCache] = useState(false);
  useEffect(() => {
    // A cache for readers does not answer the first request.
    void get<NodeStatus>("/v1/status").then(setNode, (error: unknown) =>
      setCache(error instanceof Refused && error.status < 500),
    );
  }, []);
  const [chosen, setChosen] = useState(CONTEST);
  const contests = totals?.contests ?? [];
  const contest = (contests.find(({ id }) => id === chosen) ?? contests[0])?.id ?? null;
  const addressOf = (path: string): string =>
    withContest(path, OF_ONE_CONTEST.test(path) ? (totals === null ? chosen : contest) : null);
  const choose = (id: string): void => {
    setChosen(id);
    history.replaceState(history.state, "", addressOfContest(id));
  };
  const formats = contest === null ? say.formats : [[say.allContests, "/v1/contests"], ...say.formats];
  const isEmbargoed = totals?.all_or_nothing === true;
  const download = (look: "" | "second", path: string, name: string) => (
    <p>
      {isEmbargoed ? (
        <button class={look} type="button" disabled>
          {name}
        </button>
      ) : (
        <a class={`button ${look}`} href={addressOf(path)}>
          {name}
        </a>
      )}
    </p>
  );
  const columns =
    totals?.sets[0]?.id === "result"
      ? Object.entries(totals.columns)
          .map(([id, name]) => `${id} (${name})`)
          .join(", ")
      : null;
  return (
    <Frame place={totals}>
      <h1>{say.title}</h1>
      {isEmbargoed ? (
        <p class="again">
          <b>{embargoStatus(totals.first_results, serverTime())}</b> {embargoWords.feeds}
        </p>
      ) : (
        <p>{say.lede}</p>
      )}
      {totals?.certified?.corrected === false && <p>{say.certified(totals.certified.leaf)}</p>}
      {totals !== null && areOld(live) && <Says what="again">{say.outage(time(live.at), day(live.at))}</Says>}
      {contest !== null && (
        <>
          <p>{say.aboutContests(contest)}</p>
          <label for="contest">{say.contest}</label>
          <p>
            <select
              id="contest"
              translate={false}
              value={contest}
              onChange={({ currentTarget }) => choose(currentTarget.value)}
            >
              {contests.map(({ id, name }) => (
                <option key={id} value={id}>
                  {name}
                </option>
              ))}
            </select>
          </p>
        </>
      )}
      {download("", "/v1/exports/press", say.press)}
      <p>{say.aboutPress}</p>
      <h2>{say.programs}</h2>
      {download("second", "/v1/exports/csv-wide", say.wide)}
      <p>
        {say.aboutWide} {totals?.rehearsal === true && say.rehearsal}
      </p>
      <h2>{say.columnsTitle}</h2>
      <Pairs rows={[...say.columns, ...(columns === null ? say.awardColumns : [])]} />
      {columns !== null && <p>{say.countColumns(columns)}</p>}
      <p>{say.empty}</p>
      <h2>{say.codesTitle}</h2>
      <Pairs rows={say.codes} />
      <details>
        <summary>{say.findings}</summary>
        <Pairs rows={Object.entries(findings)} />
      </details>
      <h2>{say.formatsTitle}</h2>
      <dl class="pairs">
        {formats
          .filter(([, path = ""]) => !(isCache && OF_NODES.test(path)))
          .map(([what = "", path = ""]) => (
            <div key={path}>
              <dt>
                {isEmbargoed && CLOSED.test(path) ? addressOf(path) : <a href={addressOf(path)}>{addressOf(path)}</a>}
              </dt>
              <dd>{what}</dd>
            </div>
          ))}
      </dl>
      <h2>{say.followTitle}</h2>
      {isCache ? <p>{say.poll}</p> : <Follow node={node} contest={contest} />}
    </Frame>
  );
}

function Follow({ node, contest }: { node: NodeStatus | null; contest: string | null }) {
  const example = (text: string): string =>
    contest === null ? text : text.replaceAll("/v1/feed?", `/v1/feed?contest=${contest}&`);
  return (
    <>
      <p>{say.follow}</p>
      {node !== null && (
        <>
          <p>{say.nodes}</p>
          <ul translate={false}>
            {node.nodes.map((address) => (
              <li key={address}>https://{address}</li>
            ))}
          </ul>
        </>
      )}
      <h3>Python</h3>
      <pre tabIndex={0} translate={false}>
        {example(python)}
      </pre>
      <h3>Shell</h3>
      <pre tabIndex={0} translate={false}>
        {example(shell)}
      </pre>
    </>
  );
}

/** Names in a file, each with its meaning. */
function Pairs({ rows }: { rows: readonly (readonly string[])[] }) {
  return (
    <dl class="pairs">
      {rows.map(([name = "", meaning = ""]) => (
        <div key={name}>
          <dt translate={false}>{name}</dt>
          <dd>{meaning}</dd>
        </div>
      ))}
    </dl>
  );
}

document.title = say.title;
render(<Feeds />, document.body);
