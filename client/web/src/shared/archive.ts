/** A phone keeps the pages of the night, also after an archive has replaced the nodes at their address. */

/** The archive's search for a receipt's code. */
export const ARCHIVE_CHECK = "/index.html#check";

export const isArchiveHere = (): Promise<boolean> =>
  fetch("/results/totals.json", { cache: "no-cache" })
    .then(async (answer) => answer.ok && (await answer.json()) !== null)
    .catch(() => false);
