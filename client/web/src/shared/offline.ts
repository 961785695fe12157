/** The time between two attempts to store the pages. */
const AGAIN_MS = 15_000;

/** Registers the service worker that stores pages for use without a network (`worker.ts`). */
export function keepOffline(): void {
  if (!("serviceWorker" in navigator)) return;
  const address = "/worker.js";
  const trusted = (window as { trustedTypes?: { createPolicy(name: string, rules: { createScriptURL(url: string): string }): { createScriptURL(url: string): string } } }).trustedTypes;
  // The browser accepts only this script as a worker.
  const policy = trusted?.createPolicy("tally", {
    createScriptURL: (url) => {
      if (url !== address) throw new TypeError("only the page's own worker is allowed");
      return url;
    },
  });
  const register = (): void => void navigator.serviceWorker.register(policy?.createScriptURL(address) ?? address, { scope: "/" }).catch(() => undefined);
  register();
  // One lost request ends the worker's installation.
  const again = setInterval(register, AGAIN_MS);
  void navigator.serviceWorker.ready.then(() => clearInterval(again));
}
