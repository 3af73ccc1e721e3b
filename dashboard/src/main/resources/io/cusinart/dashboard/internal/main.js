// Polls the dashboard's server once a second, keeps the history, and renders the page.

import { actors, children } from "./actors.js";
import { cpuChart, rateChart } from "./charts.js";
import { byId, element, fetchJson, keepNames, update } from "./dom.js";
import { failures, redispatches } from "./failures.js";
import { clock, duration, rate } from "./format.js";
import { startPanel } from "./panel.js";
import * as tables from "./tables.js";
import { Timeline } from "./timeline.js";

const INTERVAL_MILLIS = 1_000;
const TIMEOUT_MILLIS = 4_000;
const STALE_MILLIS = 4_500;
const RETENTION_MILLIS = 600_000;
const MIN_WINDOW_MILLIS = 30_000;
const MAX_BARS = 20_000;

const kept = { bars: [], samples: [], events: [], failures: [] };
let latest = null;

/** The lanes and the time range while the timeline is paused. */
let paused = null;

const timeline = new Timeline((from, to) => pause(from, Math.max(to, from + 10)));
const charts = [rateChart(byId("rate-chart")), cpuChart(byId("cpu-chart"))];

/** Returns what the timeline and the charts show. They begin no earlier than the history does. */
function currentView() {
  const { now, lanes } = latest;
  const oldest = kept.bars.reduce((min, bar) => Math.min(min, bar.start), kept.samples[0]?.time ?? now);
  const from = Math.max(now - byId("window").value, Math.min(oldest, now - MIN_WINDOW_MILLIS));
  return paused ?? { ...kept, lanes, now, from, to: now };
}

function pause(from, to) {
  paused = latest && { ...currentView(), from, to };
  render();
}

function remember(overview) {
  const { changes } = overview;
  const oldest = overview.now - RETENTION_MILLIS;
  const bars = [...(changes.reset ? [] : kept.bars), ...changes.bars].filter((bar) => bar.start + bar.millis >= oldest);
  // Failures and re-dispatches are dropped last.
  const excess = bars.length - MAX_BARS;
  kept.bars = bars.filter((bar, index) => index >= excess || bar.repeats || bar.state !== "completed").slice(-2 * MAX_BARS);
  kept.samples = [...(changes.reset ? [] : kept.samples), ...changes.samples].filter((each) => each.time >= oldest);
  kept.events = changes.events ?? kept.events;
  kept.failures = overview.failures.rows ?? kept.failures;
  latest = overview;
}

function summary({ cluster, lanes }) {
  const workers = cluster.nodes.filter((node) => node.worker && node.state !== "left");
  const isUp = (node) => node.state === "up" && lanes.find((lane) => lane.node === node.name)?.outages.at(-1)?.end !== null;
  const perSecond = lanes.reduce((sum, lane) => sum + lane.perSecond, 0);
  return `Cluster ${cluster.name}, as seen by ${cluster.seenBy}. Workers up: ${workers.filter(isUp).length} of ${
    Math.max(workers.length, cluster.expectedWorkers)}. Tasks: ${rate(perSecond)}.`;
}

/** Returns the workers of which attempts since this time may be missing. */
const incompleteLanes = (lanes, since) => lanes.filter((lane) => lane.incompleteUntil >= since).map((lane) => lane.node);

function render() {
  if (!latest || document.hidden) {
    return;
  }
  const { now, cluster, lanes, topics } = latest;
  const view = currentView();
  timeline.draw(view.lanes, view.bars, view.from, view.to, view.now);
  charts.forEach((chart) => chart.draw(view.lanes.map((lane) => lane.node), view.samples, view.from, view.to));
  update(byId("pause"), paused ? "Resume" : "Pause");
  const sampled = incompleteLanes(view.lanes, view.from).join(", ");
  update(byId("timeline-note"),
    paused ? "The timeline and the charts are paused. " : "",
    "Click a task for its details, or drag to zoom. ",
    sampled ? element("span", { class: "warning" }, keepNames(`This is a sample, which may lack attempts of ${sampled}.`)) : null);

  update(byId("summary"), keepNames(cluster.updated > 0 ? summary(latest) : ""));
  update(byId("nodes"), tables.nodes(cluster, lanes, topics.failures?.data ?? []));
  update(byId("failures"), failures({ ...latest.failures, rows: kept.failures }, lanes.length > 0));
  update(byId("redispatches"),
    redispatches([...kept.bars, ...lanes.flatMap((lane) => lane.running)], incompleteLanes(lanes, now - RETENTION_MILLIS)));
  const showTopic = (name, content) => update(byId(name), tables.topic(name, topics[name], now, content));
  showTopic("actors", actors);
  showTopic("children", children);
  update(byId("events"), tables.events(kept.events));
  for (const name of ["jobs", "programs", "sharedResults", "healing", "shards", "logs", "files"]) {
    showTopic(name, tables[name]);
  }
  showTopic("state", (usages) => tables.replicatedState(usages, cluster, lanes));
  revealServices(topics);
}

/** Shows the panels of the services that run. They then stay, so that an outage does not hide them. */
function revealServices(topics) {
  // Every cluster is asked for these two, so a failed query does not show that they are in use.
  const used = ["state", "shards"].filter((name) => topics[name]?.data?.length > 0);
  const enabled = ["logs", "files"].filter((name) => topics[name]?.data || topics[name]?.problem);
  for (const name of [...used, ...enabled]) {
    byId(`${name}-section`).hidden = false;
  }
}

function showConnection(state, problem) {
  const since = latest?.cluster.updated ? ` The values below are from ${clock(latest.cluster.updated)}.` : "";
  document.body.classList.toggle("stale", state !== "live");
  for (const banner of [byId("banner"), byId("panel-banner")]) {
    banner.hidden = !problem;
    update(banner, problem ? `${problem}.${since}` : "");
  }
  byId("connection").className = `badge ${state === "live" ? "good" : problem ? "bad" : ""}`;
  update(byId("connection"), state);
}

function showFreshness({ now, cluster }) {
  const age = now - cluster.updated;
  if (age <= STALE_MILLIS) {
    showConnection("live", "");
  } else if (cluster.problem) {
    showConnection("no node replies", `No node has replied${cluster.updated ? ` for ${duration(age)}` : ""}: ${cluster.problem}`);
  } else {
    showConnection("connecting", "");
  }
}

async function poll() {
  try {
    const seen = new URLSearchParams({ cursor: latest?.changes.cursor ?? "", failures: latest?.failures.version ?? "" });
    remember(await fetchJson(`api/overview?${seen}`, TIMEOUT_MILLIS));
    showFreshness(latest);
  } catch (error) {
    showConnection("disconnected", `The connection is lost, and the page keeps trying: ${error.message}`);
  }
  setTimeout(poll, INTERVAL_MILLIS);
  render();
}

byId("pause").addEventListener("click", () => {
  paused = paused || !latest ? null : currentView();
  render();
});
byId("window").addEventListener("change", () => {
  paused = null;
  render();
});
addEventListener("resize", render);
document.addEventListener("visibilitychange", render);
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", render);
startPanel();
poll();
