// The program of the page. It reads files and text, and shows each check with its sentence. Input is always shown as
// text, never as markup.
import * as tally from "../dist/index.js";

const MARKS = { passed: "\u2713", failed: "\u2717", not_checked: "\u2013" };
const find = (id) => document.getElementById(id);
const bytesOf = async (file) => new Uint8Array(await file.arrayBuffer());

/** Creates an element with text. */
function made(tag, className, ...children) {
  const element = document.createElement(tag);
  element.className = className;
  element.append(...children);
  return element;
}

let fetched = null;

async function bundle() {
  const chosen = Array.from(find("bundle").files);
  return chosen.length > 0 ? Promise.all(chosen.map(bytesOf)) : fetched;
}

const get = async (address) => {
  const answer = await fetch(address);
  return answer.ok ? bytesOf(answer) : null;
};

/** Reads a node's address as people type it. */
function addressOf(typed) {
  return new URL(typed.includes("://") ? typed : `https://${typed}`);
}

async function fetchBundle() {
  forgetVerdict();
  const address = addressOf(find("node").value.trim());
  find("opened").textContent = `Asking ${address.host} \u2026`;
  fetched = await tally.bundleFrom(address.href, get);
  find("bundle").value = "";
  find("opened").textContent = `${fetched.length} files were taken from ${address.host}. The fingerprint shows whether they are genuine.`;
}

function row(result, sentence) {
  return made("li", result, made("b", "", MARKS[result]), made("span", "", sentence));
}

/** Reads the receipt from a file or from text that a mail program or an editor may have changed. */
async function given() {
  const [file] = find("file").files;
  return tally.asWritten(file === undefined ? tally.utf8(find("text").value) : await bytesOf(file));
}

const isQr = (bytes) => (tally.fromUtf8(bytes) ?? "").trimStart().startsWith("PT1:");

async function receiptOf(bytes, election) {
  const text = tally.fromUtf8(bytes) ?? "";
  if (text.trim() === "") throw new tally.Malformed(1, "no receipt was given");
  if (/^(\w{4}[- ]?){4}\w{2}$/.test(text.trim())) throw new tally.Malformed(1, "this is only a code; look it up on the election's results page");
  if (!isQr(bytes)) return tally.parseReceipt(bytes);
  const [note] = find("note").files;
  return tally.parseQr(text, election, note === undefined ? null : await bytesOf(note));
}

function forgetVerdict() {
  find("result").hidden = true;
  find("difference")?.replaceChildren();
}

async function check() {
  forgetVerdict();
  const rows = [];
  let summary;
  let mark = "failed";
  let report = null;
  try {
    const files = await bundle();
    if (files === null) throw new tally.BadBundle("no election bundle was given");
    const typed = find("fingerprint").value.trim();
    const pinned = typed === "" ? null : tally.parseFingerprint(typed);
    if (typed !== "" && pinned === null) throw new tally.BadBundle("the fingerprint was misread: its check letters do not fit");
    const election = tally.openBundle(files.map(tally.asWritten), pinned);
    const code = tally.fingerprintOf(election.genesis);
    rows.push(pinned === null
      ? row("not_checked", `No fingerprint was given, so the bundle itself was not checked: ${code}. Compare this code with the published one.`)
      : row("passed", `The bundle has the fingerprint that you gave: ${code}.`));
    if (pinned !== null && tally.isShort(pinned)) rows.push(row("not_checked", tally.SHORT_WARNING));
    if (tally.latest(election).manifest.kind === "rehearsal") {
      rows.push(row("not_checked", "REHEARSAL: this receipt does not count for the live election."));
    }
    const bytes = await given();
    const receipt = await receiptOf(bytes, election);
    const result = tally.verify(receipt, election);
    if (find("note").files.length > 0 && !isQr(bytes)) {
      rows.push(row("not_checked", "The signed report that you chose was not checked, because this receipt contains its own."));
    }
    // A tick beside forged figures would look like approval.
    const shown = result.checks.filter((one) => result.verdict.kind !== "invalid" || one.result !== "passed");
    rows.push(...shown.map((one) => row(one.result, one.sentence)), ...result.ignored.map((line) => row("not_checked", line)));
    summary = result.summary;
    report = result.leaf?.text ?? null;
    const kind = result.verdict.kind;
    mark = kind === "invalid" ? "failed" : kind === "recorded" && pinned !== null ? "passed" : "not_checked";
  } catch (error) {
    if (error instanceof tally.BadBundle) summary = `THE BUNDLE DOES NOT HOLD: ${error.message}.`;
    else if (!(error instanceof tally.Malformed)) throw error;
    else if (tally.wasReceipt(await given())) {
      summary = `CHANGED IN TRANSIT: ${error.message}. Ask for the file again, in a ZIP archive if by mail.`;
    } else summary = `NOT A RECEIPT: ${error.message}.`;
  }
  const result = find("result");
  result.replaceChildren(made("h2", "", "What was checked"), made("p", `verdict ${mark}`, summary), made("ul", "", ...rows));
  if (report !== null) {
    const later = "Only the log can tell whether a later report has replaced this one.";
    result.append(made("p", "soft", later), made("pre", "", report));
  }
  result.hidden = false;
  result.scrollIntoView({ block: "start" });
  return mark;
}

find("check").addEventListener("click", check);
// A verdict must never seem to be about another receipt, so the form holds only one.
find("text").addEventListener("input", () => { find("file").value = ""; });
find("file").addEventListener("change", () => { find("text").value = ""; });
document.addEventListener("input", forgetVerdict);
find("bundle").addEventListener("change", () => {
  find("opened").textContent = `${find("bundle").files.length} files were chosen.`;
});
find("fetch").addEventListener("click", () => fetchBundle().catch((error) => {
  fetched = null;
  find("opened").textContent = `The bundle could not be taken from that node: ${error.message}. `
    + "Open the node's address in this browser once and see whether it answers, or choose the bundle's files instead.";
}));

/** Checks the receipt that ops/site has put into the page. With `change`, its first figure of votes is one higher. */
async function checkSample(change) {
  const sample = JSON.parse(find("sample").textContent);
  let changed = "";
  const raise = (note) => note.replace(/^(cell votes \S+ )(\d+)$/m, (_, cell, votes) => {
    changed = `The first candidate now has ${Number(votes) + 1} votes, and not ${votes}. `;
    return cell + (Number(votes) + 1);
  });
  fetched = sample.bundle.map((file) => Uint8Array.from(atob(file), (letter) => letter.charCodeAt(0)));
  find("bundle").value = find("file").value = "";
  find("opened").textContent = "The sample's bundle is loaded.";
  find("fingerprint").value = sample.fingerprint;
  find("text").value = change ? sample.receipt.replace(/^(extra )(.*)$/m, (_, word, note) => word + btoa(raise(atob(note)))) : sample.receipt;
  find("try").after(find("result"));
  const isGenuine = (await check()) === "passed";
  find("difference").textContent = changed
    + (isGenuine ? "Genuine: the party's machines recorded exactly these figures." : "Refused: this is no receipt for these figures.");
  find("try").scrollIntoView();
}

if (find("sample") !== null) {
  find("genuine").addEventListener("click", () => checkSample(false));
  find("changed").addEventListener("click", () => checkSample(true));
  if (location.hash === "#genuine") checkSample(false);
}
