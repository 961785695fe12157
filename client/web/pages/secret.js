// Removes a card's secret from the address before anything else is loaded. Chrome keeps an address out of its history
// only if `location.replace` ends it while the page loads; Firefox records it anyway. The page's own script finds the
// secret in this tab's storage (`src/shared/secret.ts`).
window.tallySecret = "";
function takeSecret(isOpen) {
  if (!/PRIVATE|^#card=/.test(location.hash)) return;
  const address = location.pathname + location.search;
  try {
    sessionStorage.setItem("tally.secret", location.hash);
    if (isOpen) return location.replace(address);
  } catch {
    // This browser stores nothing, so the page must not be reloaded.
    window.tallySecret = location.hash;
  }
  location.replace("#");
  history.replaceState(null, "", address);
}
takeSecret(false);
// A card can be scanned while the page is open.
addEventListener("hashchange", () => takeSecret(true));

// If the request for the page's script or style is lost, nothing else would repeat it. A browser may remember that a
// script has failed, so the page is loaded again once the script answers.
function loadAgain(element) {
  if (element.rel === "stylesheet") return element.replaceWith(element.cloneNode());
  const reload = ({ ok }) => {
    if (!ok) throw new Error("The address does not serve the script yet.");
    if (window.tallySecret !== "") history.replaceState(null, "", window.tallySecret);
    location.reload();
  };
  fetch(element.src)
    .then(reload)
    .catch(() => setTimeout(loadAgain, 2_000, element));
}
addEventListener(
  "error",
  ({ target }) => {
    if (target.type === "module" || target.rel === "stylesheet") setTimeout(loadAgain, 1_000, target);
  },
  true,
);
