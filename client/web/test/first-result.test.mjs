// Measures when a reader on a slow network sees the first result. The network has 400 kbit/s and a delay of two seconds
// for each request.
import assert from "node:assert/strict";
import { launch, track } from "./browser.mjs";
import { test } from "./fixture.mjs";

const { board } = JSON.parse(process.env.TALLY_KEPT);
const NETWORK = { offline: false, latency: 2_000, downloadThroughput: 400_000 / 8, uploadThroughput: 400_000 / 8 };

/** Each request costs time on a slow network, even if several run in parallel. */
const MOST_REQUESTS = 12;

test("the first result comes after few requests on a slow network", async () => {
  const browser = await launch();
  try {
    const page = await track(await browser.newContext({ viewport: { width: 360, height: 640 } })).newPage();
    const network = await page.context().newCDPSession(page);
    await network.send("Network.enable");
    await network.send("Network.setCacheDisabled", { cacheDisabled: true });
    await network.send("Network.emulateNetworkConditions", NETWORK);
    const asked = [];
    page.on("request", (request) => asked.push(new URL(request.url()).pathname));
    const begun = performance.now();
    await page.goto(board, { waitUntil: "commit" });
    await page.locator("h1, .lead").first().waitFor();
    const text = performance.now() - begun;
    await page.locator(".bars tbody tr").first().waitFor();
    const result = performance.now() - begun;
    const seconds = (milliseconds) => Number((milliseconds / 1000).toFixed(1));
    console.log(`figures ${JSON.stringify({ first_text_s: seconds(text), first_result_s: seconds(result), target_s: 6.2, requests: asked.length })}`);
    assert.ok(asked.length <= MOST_REQUESTS, `${asked.length} requests before the first result: ${asked.join(" ")}`);
    const twice = asked.filter((path, place) => asked.indexOf(path) !== place && path === "/v1/page/totals");
    assert.ok(twice.length <= 1, "the page requests preloaded results again");
  } finally {
    await browser.close();
  }
});
