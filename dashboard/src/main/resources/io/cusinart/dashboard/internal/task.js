// The content of the panel for one task.

import { element, heading, jobLink, note, table } from "./dom.js";
import { DEBUG_ONLY } from "./failures.js";
import { clock, count, duration, notableInput, outcome } from "./format.js";
import { stateBadge } from "./tables.js";

/** Returns the worker and the attempt in which the task has failed, from any source that knows them. */
function findFailedAttempt({ task, failure, bars, report }) {
  const reported = report?.attempts.findLast((each) => each.end === "failed");
  return failure ?? bars.findLast((bar) => bar.failure?.task === task) ?? (reported && { node: reported.node, attempt: reported.number });
}

/** The submitter records a batch as a whole, under the id of its first task. */
function isInBatch({ task, bars, report }) {
  return bars.at(-1)?.elements > 1 || Boolean(report && !report.placement.startsWith(`task ${task} `));
}

/** Returns the attempts of a task alone that follow its failure in a batch, whose record lacks them. */
function retriesOf({ task, bars, report }, failed) {
  const recorded = (bar) => report?.attempts.some((each) => each.number === bar.attempt);
  return bars.filter((bar) => failed && bar.task === task && bar.elements === 1 && bar.attempt > failed.attempt && !recorded(bar));
}

function attempts(details, failed, batch) {
  const { report, bars, answered } = details;
  const hasFailed = (number, node) => failed?.attempt === number && failed.node === node;
  if (report && report.attempts.length > 0) {
    const known = (micros) => (micros > 0 ? duration(micros / 1_000) : "–");
    const runs = (each) => bars.find((bar) => bar.attempt === each.number && bar.node === each.node && bar.state === "running");
    const ran = (each) => (runs(each) ? `${duration(runs(each).millis)} so far` : known(each.ranMicros));
    const end = (each) => (hasFailed(each.number, each.node) ? "failed" : each.end === "open" ? "not ended" : each.end);
    return table([
      ["Attempt", (each) => each.number],
      ["Worker", (each) => each.node, "text"],
      [batch ? "Batch queued" : "Queued", (each) => known(each.queuedMicros), "number"],
      [batch ? "Batch ran" : "Ran", ran, "number"],
      ["End", (each) => stateBadge(end(each))],
    ], [...report.attempts, ...retriesOf(details, failed).map((bar) =>
      ({ number: bar.attempt, node: bar.node, ranMicros: bar.millis * 1_000, end: bar.state }))]);
  }
  if (bars.length === 0) {
    if (failed) {
      return note(`Attempt ${failed.attempt} has failed on ${failed.node}.`);
    }
    return note(answered.length === 0 ? "No worker replies." : "No node that replies has a record of an attempt.");
  }
  return table([
    ["Attempt", (bar) => bar.attempt],
    ["Worker", (bar) => bar.node, "text"],
    ["Started", (bar) => clock(bar.start)],
    [batch ? "Batch ran" : "Ran", (bar) => duration(bar.millis) + (bar.state === "running" ? " so far" : ""), "number"],
    ["End", (bar) => (hasFailed(bar.attempt, bar.node) ? stateBadge("failed") : (batch ? "batch " : "") + outcome(bar)), "text"],
  ], bars);
}

/** A batch and the call of an actor complete even if the task fails, and a timeout is a cancellation. */
function state(details, failed, batch) {
  const { report, bars } = details;
  if (failed && !report?.attempts.some((each) => each.end === "failed")) {
    return stateBadge(retriesOf(details, failed).at(-1)?.state ?? "failed");
  }
  const known = report?.state ?? bars.at(-1)?.state;
  return known ? element("span", {}, batch ? "Its batch: " : "", stateBadge(known)) : null;
}

function whyGone({ answered }, { node }) {
  return answered.includes(node)
    ? `${node} no longer has the task, because it has restarted, or has dropped it for later failures.`
    : `${node} had the task, and does not reply.`;
}

function exception(details, failed) {
  const { failure, mayDebug } = details;
  const text = failure ? failure.stack || failure.failure : failed.failure?.type;
  return [
    heading(`Failure on ${failed.node}`),
    text ? element("pre", { id: "failure" }, text) : null,
    failure ? null : note(`The message is gone: ${whyGone(details, failed)}`),
    mayDebug ? null : note(DEBUG_ONLY),
  ];
}

function replay(details, failed) {
  if (details.replay) {
    return [element("pre", { id: "replay" }, details.replay), details.mayDebug ? null : note("The command needs the role debug.")];
  }
  if (details.failure?.unreplayable || details.bars.at(-1)?.ofActor) {
    return [note("The call of an actor cannot be replayed, and neither can a task that has failed without an exception of its body.")];
  }
  return [note(failed ? whyGone(details, failed) : "A task can be replayed while it runs, and after it has thrown an exception or timed out.")];
}

/** Names the task's job and input, and another input of its batch that takes the time. */
function inputs({ task, input, failure }, bar, failed) {
  const { job, jobId, name } = failure?.input.job ? failure.input : { ...input, name: input?.input };
  const place = job ? element("strong", {}, `${name} of the job `, jobId ? jobLink(jobId, job) : job) : null;
  const soFar = bar?.state === "running" && bar.input?.task === task ? " so far" : "";
  const ran = input?.micros > 0 ? `ran ${duration(input.micros / 1_000)}${soFar}` : "";
  const other = !failed && bar?.input && bar.input.task !== task;
  return [
    place || ran ? element("p", { id: "task-input" }, place, place && ran ? ", " : "", ran) : null,
    failure?.input.text ? element("p", { id: "task-value" }, "Input: ", element("code", {}, failure.input.text)) : null,
    other ? element("p", {}, "In its batch: ", element("a", { href: `#${bar.input.task}` }, notableInput(bar))) : null,
  ];
}

/** Leaves out the id, the state and the ends of the attempts, which may be those of a batch. */
function placement({ placement: text }) {
  return text.replace(/^task \S+ is \w+; /, "").replace(/^(attempt \d+ on |age \d).*\n?/gm, "");
}

export function describeTask(details) {
  const { report, bars } = details;
  const bar = bars.at(-1);
  const batch = isInBatch(details);
  const failed = findFailedAttempt(details);
  const size = bar?.elements > 1 ? ` of ${count(bar.elements)}` : "";
  return [
    element("p", {}, state(details, failed, batch), ` ${bar?.computation || details.failure?.computation || ""}`),
    ...inputs(details, bar, failed),
    report ? note(`Submitted by ${report.submitter}.`) : null,
    batch ? note(`The task ran in a batch${size}${failed ? "" : ", which completes even if some of its tasks fail"}.`) : null,
    ...(failed ? exception(details, failed) : []),
    heading("Attempts"),
    attempts(details, failed, batch),
    heading("Why it ran there"),
    report
      ? element("pre", { id: "placement" }, placement(report))
      : note("No node that replies has the submitter's record. A submitter keeps its last 1,000 tasks, and loses them if it is killed."),
    heading("Replay on your machine"),
    ...replay(details, failed),
  ];
}
