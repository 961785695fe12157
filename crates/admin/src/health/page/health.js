// Fetches the health page again and again. Old data is removed, so that a page without a server never stays green.
const AGAIN_MS = 2_000;
const PATIENCE_MS = 5_000;

/** The page's own clock stops while a phone sleeps, and the time of day can be set back, so both must agree. */
const clocks = () => [performance.now(), Date.now()];
let validUntil = [];

function show(source) {
  const focused = document.activeElement?.id;
  document.getElementById("banner").className = source.getElementById("banner").className;
  for (const part of source.querySelectorAll("[data-part]")) {
    const shown = document.getElementById(part.id);
    if (shown.innerHTML !== part.innerHTML) shown.replaceChildren(...part.cloneNode(true).childNodes);
  }
  document.title = `${source.getElementById("headline").textContent} – Tally health`;
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
}

function trust(source, since) {
  const milliseconds = Number(source.getElementById("view").dataset.validMs);
  validUntil = since.map((time) => time + milliseconds);
}

function expire() {
  if (clocks().some((time, place) => time > validUntil[place])) show(document.getElementById("unknown").content);
}

async function refresh() {
  const asked = clocks();
  const call = new AbortController();
  const timer = setTimeout(() => call.abort(), PATIENCE_MS);
  try {
    const answer = await fetch(location.pathname, { signal: call.signal });
    const source = new DOMParser().parseFromString(await answer.text(), "text/html");
    trust(source, asked);
    show(source);
  } catch {
    expire();
  }
  clearTimeout(timer);
  setTimeout(refresh, AGAIN_MS);
}

trust(document, clocks());
setInterval(expire, 500);
document.addEventListener("visibilitychange", expire);
// The Back button may show a stored copy.
refresh();
