/**
 * Sends the requests of exported pages to the nodes. No node serves pages that `tally pages export` wrote, so their
 * head names the nodes. On a page that a node serves, this module changes nothing.
 *
 * It replaces the browser's own functions, so that no other module depends on where the page came from.
 */
const NODES = (document.querySelector<HTMLMetaElement>('meta[name="tally-nodes"]')?.content ?? "").split(" ").filter((node) => node !== "");

/** Paths that nodes answer. No file of the pages has such a path. */
const OF_NODES = /^\/(v1|tile)\/|^\/checkpoint$/;

/** Statuses of a node that accepts no calls now, or of a proxy that reaches no node. */
const AWAY = [502, 503, 504];

let node = 0;
const next = (): void => { node = (node + 1) % NODES.length; };

/** The path of a request that is for a node; null for all other requests. */
function pathOf(address: string): string | null {
  const { origin, pathname, search } = new URL(address, location.href);
  return origin === location.origin && OF_NODES.test(pathname) ? pathname + search : null;
}

function askNodes(): void {
  const fetchAnywhere = window.fetch.bind(window);
  window.fetch = async (asked, how) => {
    const path = pathOf(asked instanceof Request ? asked.url : String(asked));
    if (path === null) return fetchAnywhere(asked, how);
    for (let left = NODES.length - 1; ; left -= 1) {
      try {
        const answer = await fetchAnywhere(`${NODES[node]}${path}`, how);
        if (left === 0 || !AWAY.includes(answer.status)) return answer;
        next();
      } catch (error) {
        next();
        if (left === 0 || how?.signal?.aborted === true) throw error;
      }
    }
  };

  const Anywhere = window.EventSource;
  window.EventSource = class extends Anywhere {
    constructor(address: string | URL, how?: EventSourceInit) {
      const path = pathOf(String(address));
      super(path === null ? address : `${NODES[node]}${path}`, how);
      if (path !== null) this.addEventListener("error", next);
    }
  };

  document.addEventListener("click", ({ target }) => {
    const link = target instanceof Element ? target.closest("a") : null;
    const path = link === null ? null : pathOf(link.href);
    if (link !== null && path !== null) link.href = `${NODES[node]}${path}`;
  }, { capture: true });
}

if (NODES.length > 0) askNodes();
