/** The texts of the page for data editors and programs, in English. */
export const en = {
  title: "Results as data",
  lede: "Everybody gets the same figures, without a key or a permission.",
  newest: (size: number) => `Each file's name ends with a number, its “log_size”. If that is below ${size}, the file is older than the results page.`,
  outage: (time: string, day: string) => `No update has come since ${time}, ${day}. You get old copies: compare their numbers. Their figures may have been corrected or withheld since, even if they say “certified”.`,
  press: "Download the results for Excel (CSV)",
  aboutPress: "Candidates, counties and precincts by name. The first row is the total, then come the counties, then the precincts. Filter the column “Level” before you add anything up.",
  programs: "For programs",
  wide: "Download the table (CSV)",
  aboutWide: "One row for each precinct. Add up its rows for any total: it has no other sums.",
  rehearsal: "In a rehearsal, the column “mode” says “rehearsal”. Do not publish those figures.",

  columnsTitle: "What the columns mean",
  columns: [
    ["election, mode", "The election, and “live” or “rehearsal”."],
    ["log_size", "Grows with every report and correction. Of two files, the one with the larger number is newer."],
    ["unit, name", "The precinct's fixed ID, and its name. Use the ID to join tables: two precincts can have the same name."],
    ["level", "“precinct” or “satellite”."],
    ["within", "The county's ID, or the group of satellites that are counted together."],
    ["published, standing, marks, findings", "Codes: see below."],
    ["seq", "1 for the first report, 2 for its first correction, and so on."],
    ["leaf, leaf_hash", "Where the report is in the public log, and its fingerprint."],
    ["result_status, certified_at", "The last two columns. “unofficial”, “certified”, or “corrected” after it was certified; and when two publishers signed."],
  ],
  awardColumns: [
    ["attendees", "People who signed in."],
    ["undecided", "Delegates that depend on a coin toss or a decision that is not on record."],
    ["… first, … final", "People who stood for this candidate at the first count and at the end."],
    ["… delegates", "County delegates, as the precinct reported them."],
    ["… sde", "State delegate equivalents: what these delegates are worth. The results page ranks candidates by them."],
    ["… recomputed …", "The same, if the rules are applied to the reported counts. Do not add them to the reported figures."],
  ],
  countColumns: (columns: string) => `The other columns are the numbers on the sheet: ${columns}. Each candidate's columns begin with the candidate's ID.`,
  empty: "An empty cell: the precinct has not reported, or its figures are not released. A 0 was reported.",

  codesTitle: "What the codes mean",
  codes: [
    ["silent", "The precinct has not reported."],
    ["received", "It has reported, and nobody has verified the report yet."],
    ["verified", "A second record has the same figures, or reviewers have accepted them unchanged."],
    ["held", "Under review: something does not add up, or two reports differ. The figures can still change."],
    ["released, withheld", "Whether the publishers have released the figures."],
    ["corrected", "The figures are not those that were reported first."],
    ["disputed", "An observer disputes the figures."],
    ["recanvassed, recounted", "Two reviewers have checked or corrected the sheet, or the votes were counted again."],
    ["late", "The report came after the night was closed."],
  ],
  findings: "Codes in the column “findings”",

  formatsTitle: "Other formats",
  formats: [
    ["One figure a row, with totals by county, district and state. Filter “level” and “basis” before you add anything up.", "/v1/exports/csv"],
    ["JSON", "/v1/exports/json"],
    ["NIST 1500-100, the common data format for election results", "/v1/exports/nist"],
    ["Totals now, by county", "/v1/results"],
    ["Reports over time, and every correction with the figures before and after it", "/v1/timeline"],
    ["What has changed since your last request", "/v1/feed?cursor=0"],
    ["A message after each change (server-sent events)", "/v1/results/events"],
    ["Description for programs (OpenAPI)", "/v1/openapi.json"],
  ],

  followTitle: "Follow the results with a program",
  follow: "Request the feed with cursor 0, keep the “next” that it returns, and use that as the next cursor. You miss nothing. A newer row for a precinct replaces the older one.",
  poll: "Request /v1/results every 10 seconds, or /v1/results?units=true for every precinct. Each answer is complete. Of two answers, the one with the larger “tree_size” is newer.",
  nodes: "All of these servers have the same results. If one does not answer, the examples ask the next:",
};

export type Words = typeof en;
