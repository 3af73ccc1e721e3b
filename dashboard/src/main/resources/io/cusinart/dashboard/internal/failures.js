// The tables of failures and of re-dispatches.

import { element, jobLink, note, taskLink, warning } from "./dom.js";
import { clock, count, outcome } from "./format.js";
import { limitedTable } from "./tables.js";

export const DEBUG_ONLY = "Exception messages, stack traces and the values of inputs need the role debug, which your certificate lacks.";

/** Returns the first line of an exception, without the package of its class. */
const exception = ({ failure }) => failure.split("\n", 1)[0].replace(/^[\w.]*\./, "");

function input({ input: { name, text } }) {
  return [name, name && text ? ": " : "", text ? element("code", {}, text) : ""];
}

/** Creates the table of failures, whose rows need not name their job in its own panel. */
export function failureTable(rows, withJob, whenEmpty) {
  const job = ({ input: { job: name, jobId }, computation }) => (jobId ? jobLink(jobId, name) : name || computation);
  return limitedTable([
    ["Time", (row) => clock(row.epochMillis)],
    ["Task", (row) => taskLink(row.task)],
    ["Worker", (row) => row.node],
    ...(withJob ? [["Job or computation", job, "text"]] : []),
    ["Input", input, "text"],
    ["Exception", exception, "text"],
  ], rows, whenEmpty);
}

/** The failures that the workers keep, as for cusinart replay. */
export function failures({ rows, total, gaps, mayDebug }, hasWorkers) {
  const cut = `The list is incomplete: it has the latest ${count(rows.length)} of ${count(total)} failures. A job's count of failures links to its own.`;
  const none = hasWorkers && gaps.length === 0 ? "No task has failed since the workers started." : "No failure is known.";
  return [
    ...gaps.map((gap) => warning(`${gap}.`)),
    total > rows.length ? warning(cut) : null,
    mayDebug || rows.length === 0 ? null : note(DEBUG_ONLY),
    ...failureTable(rows, true, none),
  ];
}

/** The attempts that repeat an earlier one, or were lost. They are those of the timeline. */
export function redispatches(bars, incompleteLanes) {
  const rows = bars.filter((bar) => bar.repeats || bar.state === "lost").toSorted((a, b) => b.start - a.start);
  const sampled = rows.length > 0 && incompleteLanes.length > 0;
  return [
    sampled ? warning(`Like the timeline, the list may lack attempts of ${incompleteLanes.join(", ")}.`) : null,
    ...limitedTable([
      ["Started", (bar) => clock(bar.start)],
      ["Task", (bar) => taskLink(bar.failure?.task ?? bar.task)],
      ["Worker", (bar) => bar.node],
      ["Attempt", outcome, "text"],
    ], rows, "The timeline has none."),
  ];
}
