// A proxy between a page and a real node. It forwards everything, except for the answers that a test replaces.
import { createServer } from "node:http";
import { pipeline } from "node:stream/promises";

/** Stands for an answer that never comes. */
export const SILENCE = Symbol("silence");

/** How long a lost request fails. */
const LOSS_MS = 3_000;

/** Changes the file names and the version to those of another build. Applied twice, it gives the original names. */
const renamed = (text) => text.replace(/(?<=-)[0-9A-Z]{8}(?=\.(js|css))|\b[0-9a-f]{12}\b/g, (hash) => [...hash].reverse().join(""));

/** A refusal in the ledger's format. */
export const refusal = (status, code) => ({ status, json: { status: "refused", code, message: `refused as ${code}`, advice: "call headquarters", head: null } });

export class MockNode {
  lies = [];
  asked = [];
  /** Whether the pages belong to another build, whose files the real node does not have. */
  isOlder = false;

  /** Starts a proxy for the node whose pages are at `real`. */
  static async before(real) {
    const node = new MockNode();
    node.server = createServer((request, response) => void node.answer(real, request, response).catch(() => response.destroy()));
    await new Promise((ready) => { node.server.listen(0, "127.0.0.1", ready); });
    node.address = `http://127.0.0.1:${node.server.address().port}`;
    return node;
  }

  /** Lets the request with this method and path fail. That lasts some time, because browsers try it again at once. */
  loses(name) { this.loss = { name, until: null }; }

  isLost(name) {
    const { loss } = this;
    // Without the first request there is no page.
    if (loss?.name !== name || this.asked.length === 1) return false;
    loss.until ??= performance.now() + LOSS_MS;
    return performance.now() < loss.until;
  }

  /** Replaces answers. `path` is a pattern; `lie` is an answer, `SILENCE`, or a function that changes the real one. */
  says(path, lie) { this.lies.unshift({ path, lie }); return this; }

  /** Whether a request for this path gets no answer. */
  isSilent(path) { return this.lies.find((one) => one.path.test(path))?.lie === SILENCE; }

  honest() { this.lies = []; this.asked = []; this.isOlder = false; }

  async answer(real, request, response) {
    const chunks = [];
    for await (const chunk of request) chunks.push(chunk);
    this.asked.push(`${request.method} ${request.url}`);
    if (this.isLost(this.asked.at(-1))) return response.destroy();
    const { lie } = this.lies.find(({ path }) => path.test(request.url)) ?? {};
    if (lie === SILENCE) return;
    const change = this.isOlder && !request.url.startsWith("/v1/") ? renamed : lie;
    const path = change === renamed ? renamed(request.url) : request.url;
    const headers = Object.fromEntries(["accept", "content-type", "authorization", "sec-fetch-dest"].flatMap((name) => (name in request.headers ? [[name, request.headers[name]]] : [])));
    const isSent = request.method !== "GET" && request.method !== "HEAD";
    const send = (status, kind, body, others = {}) => {
      response.writeHead(status, { ...others, "content-type": kind, "access-control-allow-origin": "*" });
      response.end(body);
    };
    if (typeof lie === "object") return send(lie.status, "json" in lie ? "application/json" : "text/plain", "json" in lie ? JSON.stringify(lie.json) : lie.text, lie.headers);
    const answer = await fetch(new URL(path, real), { method: request.method, headers, ...(isSent ? { body: Buffer.concat(chunks) } : {}) });
    const kind = answer.headers.get("content-type") ?? "text/plain";
    const others = Object.fromEntries(["content-security-policy", "cache-control", "tally-effect", "tally-confirmed"].flatMap((name) => (answer.headers.has(name) ? [[name, answer.headers.get(name)]] : [])));
    if (change !== undefined) return send(answer.status, kind, change(await answer.text()), others);
    // Forward each event of a stream immediately.
    response.writeHead(answer.status, { ...others, "content-type": kind, "access-control-allow-origin": "*" });
    await pipeline(answer.body ?? [], response);
  }

  close() { this.server.closeAllConnections(); this.server.close(); }
}

/**
 * Redirects a page's requests for the nodes' own addresses to these proxies, because browsers do not trust the nodes'
 * certificates.
 */
export async function reach(page, nodes, apis) {
  page.isUnanswered = (request) => {
    const { host, origin, pathname } = new URL(request.url());
    return nodes.some((node, at) => (host === apis[at] || origin === node.address) && node.isSilent(pathname));
  };
  for (const [at, api] of apis.entries()) {
    await page.route(`https://${api}/**`, async (route) => {
      const { pathname, search } = new URL(route.request().url());
      try {
        await route.fulfill({ response: await route.fetch({ url: `${nodes[at].address}${pathname}${search}` }) });
      } catch {
        await route.abort().catch(() => undefined);
      }
    });
  }
}
