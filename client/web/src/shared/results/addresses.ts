/** The addresses of the parts of the results page. They are after the `#`, so any web server can serve them. */
export const addressOfArea = (id: string): string => `#county=${encodeURIComponent(id)}`;
export const addressOfUnit = (id: string): string => `#unit=${encodeURIComponent(id)}`;
export const OPEN = "#open";
export const CORRECTIONS = "#corrections";
export const DISPUTES = "#disputes";
export const METHOD = "#counted";

/** The contest that the address of this page names. With null the page is about the whole election. */
export const CONTEST = new URLSearchParams(location.search).get("contest") || null;

/** The address of this page for one contest, or with null for all. It keeps the language and the wall display. */
export function addressOfContest(id: string | null): string {
  const query = new URLSearchParams(location.search);
  if (id === null) query.delete("contest");
  else query.set("contest", id);
  return `${location.pathname}?${query}`.replace(/\?$/, "");
}

/** An address of a node, for one contest. */
export const withContest = (path: string, id: string | null): string =>
  id === null ? path : `${path}${path.includes("?") ? "&" : "?"}contest=${encodeURIComponent(id)}`;
