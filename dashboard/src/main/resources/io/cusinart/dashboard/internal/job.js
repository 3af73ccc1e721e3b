// The content of the panel for one job: its failures and its slowest inputs.

import { element, heading, note, taskLink, warning } from "./dom.js";
import { DEBUG_ONLY, failureTable } from "./failures.js";
import { count, duration } from "./format.js";
import { limitedTable, MAX_ROWS, stateBadge, UNKNOWN_JOB } from "./tables.js";

/** Explains why the list has fewer inputs than the job counts as failed. */
function unlisted({ job, failures }) {
  const missing = (job?.inputs.failed ?? 0) - new Set(failures.map((each) => each.task)).size;
  if (failures.length >= MAX_ROWS) {
    return warning(`The list is incomplete: it has the latest ${count(failures.length)} failures.`);
  }
  return missing <= 0 ? null : warning(`The list is incomplete: it lacks ${count(missing)} of the failed inputs. ` +
    "Such an input was cancelled, rejected or lost, or has timed out before it started; or its worker has restarted, " +
    "or has dropped it for later failures.");
}

function progress({ state, name, inputs, submitter }) {
  const total = inputs.total < 0 ? "" : ` of ${count(inputs.total)}`;
  return [
    element("p", {}, stateBadge(state), " ", element("strong", {}, name)),
    note(`Done: ${count(inputs.done)}${total}. Failed: ${count(inputs.failed)}. Submitted by ${submitter}.`),
    state === "unknown" ? note(UNKNOWN_JOB) : null,
  ];
}

function download(id) {
  const link = { id: "job-download", href: `api/failures?job=${encodeURIComponent(id)}`, download: `cusinart-failures-${id}.json` };
  return element("p", {}, element("a", link, "Download all failures that the workers still have"));
}

export function describeJob(details, id) {
  const { job, failures, slowest, silent, mayDebug } = details;
  return [
    ...(job ? progress(job) : [note("No worker that replies lists this job.")]),
    silent.length > 0 ? warning(`The lists may lack inputs of workers that do not reply: ${silent.join(", ")}.`) : null,
    heading("Failures"),
    failures.length > 0 ? download(id) : null,
    element("div", { id: "job-failures", class: "scroll" },
      unlisted(details),
      mayDebug || failures.length === 0 ? null : note(DEBUG_ONLY),
      failureTable(failures, false, "No worker lists one for this job.")),
    heading("Slowest inputs"),
    element("div", { id: "job-slowest", class: "scroll" }, limitedTable([
      ["Input", (each) => each.input, "text"],
      ["Ran", (each) => duration(each.millis) + (each.running ? " so far" : ""), "number"],
      ["Worker", (each) => each.node],
      ["Task", (each) => taskLink(each.task)],
    ], slowest, "No time of an input is known.")),
    slowest.length > 0 ? note("Of a batch, only one input is listed: the one that runs now, or else the slowest.") : null,
  ];
}
