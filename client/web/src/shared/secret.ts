/** The secret of the card that opened this page. `pages/secret.js` has removed it from the address. */
const NAME = "tally.secret";

const holder = window as { tallySecret?: string };
const isInAddress = /PRIVATE|^#card=/.test(location.hash);

function take(): string {
  if (isInAddress) {
    // A web server's policy has prevented that script from running.
    const { hash, pathname, search } = location;
    history.replaceState(null, "", pathname + search);
    return hash;
  }
  const held = holder.tallySecret ?? "";
  holder.tallySecret = "";
  try {
    const kept = sessionStorage.getItem(NAME) ?? held;
    sessionStorage.removeItem(NAME);
    return kept;
  } catch {
    return held;
  }
}

/** The part of the address from the `#` on. Empty if the page was opened without a card. */
export const secret = take();

// `rehearsal.ts` is about to reload the page before the card was used.
addEventListener("tally:keep-card", () => sessionStorage.setItem(NAME, secret));
