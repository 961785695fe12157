// Chromium with the setting "block all site data": a page gets an error whenever it uses a storage.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PHONE, chromium, options, track } from "./browser.mjs";

export async function withoutStorage() {
  const folder = mkdtempSync(join(tmpdir(), "tally-blocked-"));
  mkdirSync(join(folder, "Default"));
  writeFileSync(join(folder, "Default/Preferences"), JSON.stringify({ profile: { default_content_setting_values: { cookies: 2 } } }));
  const context = await chromium.launchPersistentContext(folder, { ...options(), viewport: PHONE, locale: "en-US" });
  // Chromium writes to this folder until it exits.
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  return track(context);
}
