/** The screen in a hall cannot be scrolled, so its text shrinks until the last line fits. */

/** The sizes that are tried, in percent of the usual one. */
const SIZES = [100, 95, 90, 85, 80, 75, 70, 60];

function fit(): void {
  const root = document.documentElement;
  for (const size of SIZES) {
    root.style.setProperty("--fit", String(size / 100));
    if (root.scrollHeight <= innerHeight) return;
  }
}

export function keepWallFitting(): void {
  new MutationObserver(fit).observe(document.body, { childList: true, characterData: true, subtree: true });
  addEventListener("resize", fit);
}
