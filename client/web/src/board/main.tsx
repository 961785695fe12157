/** The results page. The public, campaigns and the press see the same figures at the same time. */
import { type ComponentChildren, render } from "preact";
import { useCallback, useEffect, useLayoutEffect, useState } from "preact/hooks";
import { Frame } from "../shared/frame.tsx";
import { useRenewal } from "../shared/renewal.ts";
import { addressOfContest, CONTEST, DISPUTES, METHOD, withContest } from "../shared/results/addresses.ts";
import {
  ARCHIVED_AT,
  type Counties,
  hasResults,
  type Lag,
  Lags,
  PRESS_FILE,
  pathOf,
  type Totals,
  useKnown,
} from "../shared/results/documents.ts";
import { useLive } from "../shared/results/live.ts";
import { setsOf } from "../shared/results/ranking.ts";
import { contestWords } from "../shared/words/contests.ts";
import { disputeWords } from "../shared/words/disputes.ts";
import { words } from "../shared/words/index.ts";
import { AllChanges } from "./changes.tsx";
import { FindCode } from "./codes.tsx";
import { CountyPage } from "./county.tsx";
import { DisputesPage } from "./disputes.tsx";
import { Front, Method, Waiting } from "./front.tsx";
import { OpenUnits } from "./lists.tsx";
import { IsMissing, Loading } from "./loading.tsx";
import { Overview } from "./overview.tsx";
import { PrecinctPage } from "./precinct.tsx";
import { State } from "./state.tsx";
import { keepWallFitting } from "./wall.ts";

const IS_WALL = new URLSearchParams(location.search).has("wall");
document.documentElement.classList.toggle("wall", IS_WALL);
if (IS_WALL) keepWallFitting();

type Link = [address: string, name: string];

const CHECK: Link = [ARCHIVED_AT === null ? "/check" : "#check", words.checkReceipt];
const SOURCE: Link =
  ARCHIVED_AT === null ? [withContest("/feeds", CONTEST), words.feeds] : ["README.txt", words.checkLog];

/** A table for download has one contest, so the overview offers none. */
const hasTable = (totals: Totals | null): boolean => totals?.contests === undefined;

function linksOf(totals: Totals | null): Link[] {
  if (ARCHIVED_AT === null) return [["/", words.board], CHECK, SOURCE];
  const links: Link[] = [[CONTEST === null ? "#" : addressOfContest(null), words.board], CHECK, SOURCE];
  return hasTable(totals) ? [...links, [PRESS_FILE, words.download]] : links;
}

function ResultsPage() {
  const live = useLive();
  const { totals } = live;
  const [lags, setLags] = useState<Record<string, Lag | null>>({});
  const tell = useCallback((path: string, lag: Lag | null) => setLags((all) => ({ ...all, [path]: lag })), []);
  useRenewal(() => ARCHIVED_AT === null);
  // The wall shows one contest: the first, unless its address names another.
  const first = IS_WALL ? totals?.contests?.[0]?.id : undefined;
  useEffect(() => {
    if (first !== undefined) location.replace(addressOfContest(first));
  }, [first]);
  return (
    <Frame place={totals} kind="results" links={linksOf(totals)} footer={totals !== null && <Footer totals={totals} />}>
      {live.isUnknown === true ? (
        <>
          <h1>{contestWords.unknown}</h1>
          <a href={addressOfContest(null)}>{words.allResults}</a>
        </>
      ) : totals === null ? (
        <>
          <h1>{words.board}</h1>
          <p role="status">{live.isUnreachable === true ? words.unreachable : words.waitingForNode}</p>
        </>
      ) : (
        <Lags.Provider value={tell}>
          <IsMissing.Provider value={Object.values(lags).includes("missing")}>
            <Part totals={totals} state={<State totals={totals} live={live} lags={Object.values(lags)} />} />
          </IsMissing.Provider>
        </Lags.Provider>
      )}
    </Frame>
  );
}

/** The part of the results that the address names. */
function Part({ totals, state }: { totals: Totals; state: ComponentChildren }) {
  const place = usePlace();
  const [chosen, choose] = useState("");
  const unit = place.get("unit");
  const counties = useKnown<Counties>(pathOf("counties"), totals);
  const areas = counties === null ? [] : [...counties.counties, ...counties.pools];
  const area = areas.find(({ id }) => id === place.get("county"));
  const contest = totals.contest_name ?? null;
  const title = [contest, area?.name ?? totals.title].filter(Boolean).join(" – ");
  useEffect(() => {
    if (unit === null) document.title = title;
  }, [title, unit]);
  const sets = setsOf(totals);
  const set = sets.find(({ id }) => id === chosen) ?? sets[0];
  if (set === undefined) return null;
  const name = contest !== null && (
    <p class="contest-name" translate={false}>
      {contest}
    </p>
  );
  const inner = (look: string, page: ComponentChildren) => (
    <div class={look}>
      <p class="back quiet">
        <a href="#results">← {contest ?? words.allResults}</a>
      </p>
      {state}
      {unit === null && name}
      {page}
    </div>
  );
  const own = ARCHIVED_AT !== null && place.has("leaf") ? Number(place.get("leaf")) : undefined;
  if (unit !== null) return inner("column", <PrecinctPage id={unit} own={own} totals={totals} />);
  if (place.has("check") && ARCHIVED_AT !== null)
    return inner("column", <FindCode linked={place.get("check") ?? ""} totals={totals} />);
  if (area !== undefined) return inner("", <CountyPage totals={totals} area={area} choice={{ set, choose }} />);
  if (place.has("county") && counties === null) return inner("", <Loading isHeading />);
  if (place.has("open")) return inner("column", <OpenUnits totals={totals} areas={areas} />);
  if (place.has("corrections")) return inner("column", <AllChanges totals={totals} />);
  if (place.has("disputes")) return inner("column", <DisputesPage totals={totals} areas={areas} />);
  if (place.has("counted")) return inner("column", <Method totals={totals} />);
  return (
    <>
      {contest !== null && (
        <p class="back quiet">
          <a href={addressOfContest(null)}>← {contestWords.all}</a>
        </p>
      )}
      {state}
      {name}
      {totals.contests !== undefined ? (
        <Overview totals={totals} contests={totals.contests} areas={areas} />
      ) : hasResults(totals) ? (
        <Front totals={totals} counties={counties} choice={{ set, choose }} />
      ) : (
        <Waiting totals={totals} areas={areas} />
      )}
    </>
  );
}

const Footer = ({ totals }: { totals: Totals }) => (
  <>
    <p>
      {words.everyFigure} {totals.official === "withheld" && words.certifiedButWithheld}
      {(totals.official === "unofficial" || totals.official === "corrected") && words.notCertified}
      <span class="printed"> {location.host}</span>
    </p>
    <p class="quiet">
      <a href={METHOD}>{words.howCounted}</a>
      <a href={DISPUTES}>{disputeWords.title}</a>
      <a href={CHECK[0]}>{CHECK[1]}</a>
      <a href={SOURCE[0]}>{SOURCE[1]}</a>
      {!totals.embargoed && hasTable(totals) && (
        <a href={PRESS_FILE} download>
          {words.download}
        </a>
      )}
    </p>
  </>
);

const isFront = (hash: string): boolean => ["", "#", "#results"].includes(hash);

/** The place that the address names after the `#`. A reader who returns to the front page finds it as she left it. */
function usePlace(): URLSearchParams {
  const [hash, setHash] = useState(location.hash);
  const [left, setLeft] = useState(0);
  useEffect(() => {
    const moved = ({ oldURL }: HashChangeEvent): void => {
      if (isFront(new URL(oldURL).hash)) setLeft(scrollY);
      setHash(location.hash);
    };
    addEventListener("hashchange", moved);
    return () => removeEventListener("hashchange", moved);
  }, []);
  useLayoutEffect(() => scrollTo(0, isFront(hash) ? left : 0), [hash]);
  return new URLSearchParams(hash.slice(1));
}

document.getElementById("from-file")?.remove();
render(<ResultsPage />, document.body);
