// Prints the text and the colour of every single figure on the dashboards as JSON, by its title. The values come from a
// real Prometheus, and Grafana's own library reduces and formats them.
//
//   node figures.mjs http://127.0.0.1:9090
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { JSDOM } from "jsdom";

// The library expects a browser.
const { window } = new JSDOM("", { url: "http://localhost/" });
for (const name of ["window", "document", "navigator"]) globalThis[name] ??= window[name];
const { applyFieldOverrides, createDataFrame, createTheme, FieldConfigOptionsRegistry, getFieldDisplayValues } =
  createRequire(import.meta.url)("@grafana/data");

const [prometheus] = process.argv.slice(2);
const FOLDER = new URL("../../ops/grafana/dashboards/", import.meta.url);
const RANGE_SECONDS = 30 * 60;
const theme = createTheme();
const colours = new Map(["green", "orange", "red", "blue"].map((it) => [theme.visualization.getColorByName(it), it]));

/** Asks as Grafana's data source does: for the present, or for the dashboard's whole range. */
async function seriesOf({ expr, instant, legendFormat }) {
  const now = Date.now() / 1000;
  const range = { start: now - RANGE_SECONDS, end: now, step: 5 };
  const query = new URLSearchParams({ query: expr, ...(instant ? {} : range) });
  const answer = await fetch(`${prometheus}/api/v1/${instant ? "query" : "query_range"}?${query}`);
  const { data } = await answer.json();
  return data.result.map(({ metric, value, values = [value] }) => ({
    name: legendFormat.replace(/\{\{(\w+)\}\}/g, (_, label) => metric[label] ?? ""),
    values: values.map(([, number]) => Number(number)),
  }));
}

async function shownBy({ targets, fieldConfig, options }) {
  const series = (await Promise.all(targets.map(seriesOf))).flat();
  const frames = series.map(({ name, values }) => {
    const config = { ...fieldConfig.defaults, displayNameFromDS: name };
    return createDataFrame({ fields: [{ name: "Value", type: "number", values, config }] });
  });
  const context = { fieldConfig, theme, replaceVariables: (text) => text };
  const data = applyFieldOverrides({ ...context, data: frames, fieldConfigRegistry: new FieldConfigOptionsRegistry() });
  const shown = getFieldDisplayValues({ ...context, data, reduceOptions: options.reduceOptions });
  const textOf = ({ title, text, suffix = "" }) => (options.textMode === "name" ? title : text + suffix);
  return shown.map(({ display }) => `${textOf(display)} ${colours.get(display.color)}`).join();
}

const panels = readdirSync(FOLDER).flatMap((name) => JSON.parse(readFileSync(new URL(name, FOLDER), "utf8")).panels);
const figures = panels.filter(({ type }) => type === "stat").map(async (panel) => [panel.title, await shownBy(panel)]);
console.log(JSON.stringify(Object.fromEntries(await Promise.all(figures))));
