// Removes a card's secret from the address before anything else is loaded. Browsers record every address with which a
// page was opened, even if the page changes it later. Only an address that is replaced while the page loads stays out
// of the history. The page's own script finds the secret in this tab's storage (`src/shared/secret.ts`).
window.tallySecret = "";
function takeSecret() {
  if (!/PRIVATE|^#card=/.test(location.hash)) return;
  const address = location.pathname + location.search;
  try {
    sessionStorage.setItem("tally.secret", location.hash);
    location.replace(address);
  } catch {
    // This browser stores nothing, so the page must not be reloaded.
    window.tallySecret = location.hash;
    history.replaceState(null, "", address);
  }
}
takeSecret();
// A card can be scanned while the page is open.
addEventListener("hashchange", takeSecret);
