/**
 * Functions that the pages use and the oldest supported browsers lack (`FLOOR` in `build.mjs`). `test/older.mjs`
 * removes everything newer from Chromium, so tests fail if a function is missing here.
 */
Array.prototype.at ??= function <T>(this: T[], place: number): T | undefined {
  return this[place < 0 ? this.length + place : place];
};

AbortSignal.timeout ??= (milliseconds) => {
  const over = new AbortController();
  setTimeout(() => over.abort(), milliseconds);
  return over.signal;
};
