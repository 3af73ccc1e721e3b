// The panel for one task. The fragment of the page's URL is the task's id.

import { byId, element, fetchJson, note, table, update } from "./dom.js";
import { clock, count, duration, notableInput, outcome } from "./format.js";
import { stateBadge } from "./tables.js";

const REFRESH_MILLIS = 2_000;
const TIMEOUT_MILLIS = 10_000;
const OUTCOMES = ["completed", "failed", "rejected", "cancelled", "unknown"];

const heading = (text) => element("h3", {}, text);
let shown = 0;

function attempts({ report, bars }) {
  if (report && report.attempts.length > 0) {
    const known = (micros) => (micros > 0 ? duration(micros / 1_000) : "–");
    return table([
      ["Attempt", (each) => each.number],
      ["Worker", (each) => each.node, "text"],
      ["Queued", (each) => known(each.queuedMicros), "number"],
      ["Ran", (each) => known(each.ranMicros), "number"],
      ["End", (each) => stateBadge(each.end)],
    ], report.attempts);
  }
  if (bars.length === 0) {
    return note("No attempt of this task is known.");
  }
  return table([
    ["Attempt", (bar) => bar.attempt],
    ["Worker", (bar) => bar.node, "text"],
    ["Started", (bar) => clock(bar.start)],
    ["Ran", (bar) => duration(bar.millis), "number"],
    ["End", outcome, "text"],
  ], bars);
}

/** Returns the worker's record of the exception, or else what the timeline knows of it. */
const failureOf = (details) => details.failure ?? details.bars.findLast((bar) => bar.failure?.task === details.task);

function failure(details) {
  const failed = failureOf(details);
  if (!failed) {
    return [];
  }
  const why = details.mayDebug ? "The worker does not have the message." : "The message and the stack trace need the role debug.";
  return [
    heading(`Failure on ${failed.node}`),
    element("pre", { id: "failure" }, details.failure ? failed.stack || failed.failure : failed.failure.type),
    details.failure && details.mayDebug ? null : note(why),
  ];
}

/** Names the task's job and input, and another input of its batch that takes the time. */
function inputs({ task, input }, bar) {
  const name = input?.job ? `${input.input} of the job ${input.job}` : "";
  const ran = input?.micros > 0 ? `ran ${duration(input.micros / 1_000)}` : "";
  const other = bar?.input && bar.input.task !== task;
  return [
    name || ran ? element("p", { id: "task-input" }, element("strong", {}, name), name && ran ? ", " : "", ran) : null,
    other ? element("p", {}, "In its batch: ", element("a", { href: `#${bar.input.task}` }, notableInput(bar))) : null,
  ];
}

function describe(details) {
  const { report, bars, replay } = details;
  const bar = bars.at(-1);
  const batch = bar?.elements > 1;
  // A batch completes even if some of its tasks fail.
  const failedInBatch = failureOf(details) && !report?.attempts.some((each) => each.end === "failed");
  const state = failedInBatch ? "failed" : report?.state ?? (batch && bar.state === "failed" ? "completed" : bar?.state);
  return [
    element("p", {}, state ? stateBadge(state) : null, ` ${bar?.computation ?? details.failure?.computation ?? ""}`),
    ...inputs(details, bar),
    report ? note(`Submitted by ${report.submitter}.`) : null,
    batch ? note(`The task ran in a batch of ${count(bar.elements)}; the attempts below are those of the batch.`) : null,
    heading("Attempts"),
    attempts(details),
    heading("Why it ran there"),
    report
      ? element("pre", { id: "placement" }, report.placement)
      : note("No node has the submitter's record. A submitter keeps its last 1,000 tasks, and loses them if it is killed."),
    ...failure(details),
    heading("Replay on your machine"),
    replay
      ? element("pre", { id: "replay" }, replay)
      : note("A task can be replayed while it runs, and after it has thrown an exception."),
  ];
}

async function show() {
  const request = ++shown;
  const id = new URLSearchParams(`id=${location.hash.slice(1)}`).get("id");
  byId("task").hidden = id === "";
  if (id === "") {
    return;
  }
  if (byId("task-title").textContent !== `Task ${id}`) {
    update(byId("task-title"), `Task ${id}`);
    update(byId("task-body"), note("Asking the nodes."));
  }
  let content;
  let settled = false;
  try {
    const details = await fetchJson(`api/task?id=${encodeURIComponent(id)}`, TIMEOUT_MILLIS);
    content = describe(details);
    settled = OUTCOMES.includes(details.report?.state) && details.bars.every((bar) => bar.state !== "running");
  } catch (error) {
    content = [element("p", { class: "bad" }, error.message)];
  }
  if (request === shown) {
    update(byId("task-body"), content);
    setTimeout(() => request === shown && !settled && show(), REFRESH_MILLIS);
  }
}

export function startTaskPanel() {
  const close = () => {
    history.pushState(null, "", location.pathname);
    show();
  };
  addEventListener("hashchange", show);
  addEventListener("keydown", (event) => event.key === "Escape" && location.hash && close());
  byId("task-close").addEventListener("click", close);
  byId("find").addEventListener("submit", (event) => {
    event.preventDefault();
    location.hash = byId("find-id").value.trim();
  });
  show();
}
