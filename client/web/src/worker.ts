/**
 * The service worker: stores the chair's page, the desk and the verifier, which then start without a network. Each build
 * has its own cache. A new build takes over immediately, so that the next load gets its pages. A page that is still open
 * finds its own scripts in an earlier cache.
 */
declare const KEPT: string[];
declare const VERSION: string;

interface Lasting extends Event { waitUntil(work: Promise<unknown>): void }
interface Fetching extends Lasting { request: Request; respondWith(answer: Promise<Response>): void }

const worker = self as unknown as {
  caches: CacheStorage; location: Location; skipWaiting(): Promise<void>; clients: { claim(): Promise<void> };
} & EventTarget;
const own = `tally-${VERSION}`;

const DESK = "/desk";

/** The number of earlier builds whose scripts are kept. */
const EARLIER = 2;

/** Whether a cache belongs to a build. The pages have other caches: the verifier keeps its election in one. */
const isBuild = (name: string): boolean => /^tally-[0-9a-f]{12}$/.test(name);

const isPage = (path: string): boolean => [DESK, ...KEPT].includes(path) && !path.includes(".");

/** Finds a page or a script whatever query its address has. */
const ANY = { ignoreSearch: true, ignoreVary: true };

async function tidy(): Promise<void> {
  const earlier = (await worker.caches.keys()).filter((name) => isBuild(name) && name !== own);
  await Promise.all(earlier.slice(0, -EARLIER).map((name) => worker.caches.delete(name)));
}

async function answer(request: Request, path: string): Promise<Response> {
  const cache = await worker.caches.open(own);
  const kept = (await cache.match(path, ANY)) ?? (isPage(path) ? undefined : await worker.caches.match(path, ANY));
  return kept ?? fetch(request);
}

const POLICY = "content-security-policy";
const CONNECT_SRC = /connect-src ([^;]*)/;

/** Stores a page. It may still call every node that an earlier copy could, because one node's list may be wrong. */
async function store(cache: Cache, path: string, page: Response): Promise<void> {
  if (!page.ok) throw new Error(`no page at ${path}`);
  const builds = (await worker.caches.keys()).filter(isBuild);
  const copies = await Promise.all(builds.map((cacheName) => worker.caches.match(path, { ...ANY, cacheName })));
  const nodes = [page, ...copies].flatMap((copy) => CONNECT_SRC.exec(copy?.headers.get(POLICY) ?? "")?.[1]?.split(" ") ?? []);
  const headers = new Headers(page.headers);
  headers.set(POLICY, (headers.get(POLICY) ?? "").replace(CONNECT_SRC, ["connect-src", ...new Set(nodes)].join(" ")));
  await cache.put(path, new Response(await page.blob(), { headers }));
}

/**
 * Stores a page again, because its content security policy names the nodes and these may have been replaced. A page of
 * another build is not stored here: it comes with its own worker.
 */
async function renewPolicy(path: string): Promise<void> {
  const cache = await worker.caches.open(own);
  const [kept, now] = await Promise.all([cache.match(path, ANY), fetch(path, { cache: "no-cache" })]);
  if (now.ok && (await kept?.text()) === (await now.clone().text())) await store(cache, path, now);
}

worker.addEventListener("install", (event) => {
  // Nodes refuse the desk's page outside the networks of headquarters.
  const filled = worker.caches.open(own).then((cache) => {
    const add = async (path: string): Promise<void> => store(cache, path, await fetch(path, { cache: "no-cache" }));
    return Promise.all([cache.addAll(KEPT.filter((path) => !isPage(path))), ...KEPT.filter(isPage).map(add), add(DESK).catch(() => undefined)]);
  });
  (event as Lasting).waitUntil(filled.then(() => worker.skipWaiting()));
});

worker.addEventListener("activate", (event) => {
  (event as Lasting).waitUntil(Promise.all([tidy(), worker.clients.claim()]));
});

worker.addEventListener("fetch", (event) => {
  const { request } = event as Fetching;
  const { origin, pathname } = new URL(request.url);
  const isPart = (request.mode === "navigate" && pathname === DESK) || KEPT.includes(pathname) || pathname.startsWith("/assets/");
  if (request.method !== "GET" || origin !== worker.location.origin || !isPart) return;
  (event as Fetching).respondWith(answer(request, pathname));
  if (request.mode === "navigate") (event as Fetching).waitUntil(renewPolicy(pathname).catch(() => undefined));
});
