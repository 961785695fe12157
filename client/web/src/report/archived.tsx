/** The page after an archive has replaced the nodes. Nothing can be sent or checked here any more. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ARCHIVE_CHECK } from "../shared/archive.ts";
import { reports } from "../shared/report/storage.ts";
import { words } from "../shared/words/report/index.ts";
import { newestFirst } from "./order.ts";

/** Leads to the archive's check, with the code of the precinct's newest receipt on this phone. */
export function Archived({ unit }: { unit: string | null }): JSX.Element {
  const [code, setCode] = useState("");
  useEffect(() => {
    void reports.all().then((all) => {
      const own = newestFirst(all.filter((report) => report.unit === unit));
      setCode(own.flatMap(({ sent }) => ("receipt" in sent ? [sent.code] : []))[0] ?? "");
    });
  }, [unit]);
  return (
    <>
      <h1>{words.checkReceipt}</h1>
      <p>
        <a href={`${ARCHIVE_CHECK}=${code}`}>{words.report.archived}</a>
      </p>
      <p class="code" translate={false}>
        {code}
      </p>
    </>
  );
}
