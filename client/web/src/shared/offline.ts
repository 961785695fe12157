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
  void navigator.serviceWorker.register(policy?.createScriptURL(address) ?? address, { scope: "/" }).catch(() => undefined);
}
