/** Shows times in the election's time zone, which this phone keeps for visits without a network. */
import { useEffect, useState } from "preact/hooks";
import { keep, kept } from "../shared/kept.ts";
import { learnNodes } from "../shared/submission/nodes.ts";
import { showTimesIn } from "../shared/words/language.ts";

const ZONE = "tally.zone";

export function useElectionZone(): void {
  const [, setZone] = useState(() => applied(kept<string>(ZONE)));
  useEffect(() => {
    void learnNodes().then(
      (node) => {
        if (node === null) return;
        keep(ZONE, node.time_zone ?? null);
        setZone(applied(node.time_zone ?? null));
      },
      () => undefined,
    );
  }, []);
}

function applied(zone: string | null): string | null {
  showTimesIn(zone);
  return zone;
}
