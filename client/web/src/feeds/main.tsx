/** The page for data editors and programs: the results as a table, its columns, and a working example. */
import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { type NodeStatus, Refused, get } from "../api.ts";
import { areOld, serverTime, useLive } from "../board/live.ts";
import { Frame, Says } from "../frame.tsx";
import { embargoStatus, embargoWords } from "../words/embargo.ts";
import { findings } from "../words/findings.ts";
import { day, language, time } from "../words/language.ts";
import python from "../../examples/follow.py";
import shell from "../../examples/follow.sh";
import { en } from "./en.ts";
import { es } from "./es.ts";

const say = language === "es" ? es : en;

/** The paths that a cache for readers does not pass on. */
const OF_NODES = /^\/v1\/(feed|results\/events)/;

/** The paths that nodes refuse under embargo. */
const CLOSED = /^\/v1\/(feed|exports)/;

function Feeds() {
  const [node, setNode] = useState<NodeStatus | null>(null);
  const live = useLive();
  const { totals } = live;
  const [isCache, setCache] = useState(false);
  useEffect(() => {
    // A cache for readers does not answer the first request.
    void get<NodeStatus>("/v1/status").then(setNode, (error: unknown) => setCache(error instanceof Refused && error.status < 500));
  }, []);
  const isEmbargoed = totals?.embargoed === true;
  const columns = totals?.sets[0]?.id === "result" ? Object.entries(totals.columns).map(([id, name]) => `${id} (${name})`).join(", ") : null;
  return (
    <Frame place={totals}>
      <h1>{say.title}</h1>
      {isEmbargoed
        ? <p class="again"><b>{embargoStatus(totals.first_results, serverTime())}</b> {embargoWords.feeds}</p>
        : <p>{say.lede} {totals !== null && say.newest(totals.tree_size)}</p>}
      {totals?.certified?.corrected === false && <p>{say.certified(totals.certified.leaf)}</p>}
      {totals !== null && areOld(live) && <Says what="again">{say.outage(time(live.at), day(live.at))}</Says>}
      <p>{isEmbargoed ? <button type="button" disabled>{say.press}</button> : <a class="button" href="/v1/exports/press">{say.press}</a>}</p>
      <p>{say.aboutPress}</p>
      <h2>{say.programs}</h2>
      <p>{isEmbargoed ? <button class="second" type="button" disabled>{say.wide}</button> : <a class="button second" href="/v1/exports/csv-wide">{say.wide}</a>}</p>
      <p>{say.aboutWide} {totals?.rehearsal === true && say.rehearsal}</p>
      <h2>{say.columnsTitle}</h2>
      <Pairs rows={[...say.columns, ...(columns === null ? say.awardColumns : [])]} />
      {columns !== null && <p>{say.countColumns(columns)}</p>}
      <p>{say.empty}</p>
      <h2>{say.codesTitle}</h2>
      <Pairs rows={say.codes} />
      <details><summary>{say.findings}</summary><Pairs rows={Object.entries(findings)} /></details>
      <h2>{say.formatsTitle}</h2>
      <dl class="pairs">{say.formats.filter(([, path = ""]) => !(isCache && OF_NODES.test(path))).map(([what = "", path = ""]) => <div key={path}><dt>{isEmbargoed && CLOSED.test(path) ? path : <a href={path}>{path}</a>}</dt><dd>{what}</dd></div>)}</dl>
      <h2>{say.followTitle}</h2>
      {isCache ? <p>{say.poll}</p> : <Follow node={node} />}
    </Frame>
  );
}

function Follow({ node }: { node: NodeStatus | null }) {
  return (
    <>
      <p>{say.follow}</p>
      {node !== null && <><p>{say.nodes}</p><ul translate={false}>{node.nodes.map((address) => <li key={address}>https://{address}</li>)}</ul></>}
      <h3>Python</h3>
      <pre tabIndex={0} translate={false}>{python}</pre>
      <h3>Shell</h3>
      <pre tabIndex={0} translate={false}>{shell}</pre>
    </>
  );
}

/** Names in a file, each with its meaning. */
function Pairs({ rows }: { rows: readonly (readonly string[])[] }) {
  return <dl class="pairs">{rows.map(([name = "", meaning = ""]) => <div key={name}><dt translate={false}>{name}</dt><dd>{meaning}</dd></div>)}</dl>;
}

document.title = say.title;
render(<Feeds />, document.body);
