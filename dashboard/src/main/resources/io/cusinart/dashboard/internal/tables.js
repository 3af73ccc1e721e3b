// The tables. Each function returns the content of one part of the page.

import { badge, element, jobLink, note, progress, table, warning } from "./dom.js";
import { bytes, clock, count, duration, percent, rate } from "./format.js";

export const MAX_ROWS = 300;
const JOBS_OF_A_WORKER = 200;
const MAX_TOPIC_AGE_MILLIS = 8_000;
const GOOD = ["up", "finished", "completed"];
const BAD = ["suspected", "down", "removed", "failed", "lost", "full", "no reply"];
const NEUTRAL = ["running", "not ended", "left", "cancelled"];
const TOPIC_TITLES = {
  jobs: "Jobs", programs: "Programs", actors: "Actors", children: "Child JVMs", sharedResults: "Shared results",
  healing: "Self-healing", state: "Replicated state", shards: "Shards", logs: "Logs", files: "File storage",
};

export const UNKNOWN_JOB = "The state \"unknown\" means that the job's program has stopped reporting: it was killed, " +
  "or has lost its connection. The counts are the last ones that it has sent.";

export function stateBadge(state) {
  if (NEUTRAL.includes(state)) {
    return badge(state, "");
  }
  return badge(state, GOOD.includes(state) ? "good" : BAD.includes(state) ? "bad" : "warning");
}

export function limitedTable(columns, rows, whenEmpty) {
  if (rows.length === 0) {
    return [note(whenEmpty)];
  }
  const more = rows.length > MAX_ROWS ? warning(`The list is incomplete: it has ${MAX_ROWS} of ${count(rows.length)} rows.`) : null;
  return [more, table(columns, rows.slice(0, MAX_ROWS))];
}

/** Renders the data of a topic, with a warning if it is incomplete or old. */
export function topic(name, latest, now, render) {
  if (!latest) {
    return [note(`${TOPIC_TITLES[name]}: waiting for data.`)];
  }
  const age = now - latest.updated;
  const problem = age > MAX_TOPIC_AGE_MILLIS ? `not updated for ${duration(age)}.` : latest.problem;
  const alert = problem ? element("span", { class: "note bad" }, `${TOPIC_TITLES[name]}: ${problem} `) : null;
  return [alert, ...(latest.problem && latest.data === null ? [] : render(latest.data))];
}

function nodeRows(cluster, lanes) {
  return cluster.nodes.toSorted((a, b) => b.worker - a.worker).map((node) => {
    const lane = lanes.find((each) => each.node === node.name);
    // The cluster may not have noticed yet what the dashboard has.
    const silent = node.state === "up" && lane?.outages.at(-1)?.end === null;
    return { ...node, lane, state: silent ? "no reply" : node.state, load: silent ? null : node.load };
  });
}

export function nodes(cluster, lanes, failures) {
  const rows = nodeRows(cluster, lanes);
  const ofLoad = (cell) => (node) => (node.load ? cell(node.load) : "");
  const issue = (each) => element("div", { class: each.blocking ? "bad" : "warning" }, `${each.check}: ${each.text}`);
  const avoided = (node) => (node.issues.some((each) => each.check === "avoided") ? [" ", badge("avoided", "warning")] : []);
  const failed = (node) => {
    const tasks = failures.find((each) => each.node === node.name)?.failed;
    return node.load && tasks !== undefined ? element("span", { class: tasks > 0 ? "bad" : "" }, count(tasks)) : "";
  };
  return limitedTable([
    ["Node", (node) => [node.name, element("span", { class: "note" }, ` ${node.worker ? node.labels.join(", ") : "client"}`)], "text"],
    ["State", (node) => [stateBadge(node.state), ...avoided(node)]],
    ["Address", (node) => node.address],
    ["CPU", ofLoad((load) => (load.cpuLoad < 0 ? "–" : [progress(load.cpuLoad, 1), `${percent(load.cpuLoad)} of ${load.processors}`]))],
    ["Heap", ofLoad((load) => [progress(load.heapUsedBytes, load.heapMaxBytes), `${bytes(load.heapUsedBytes)} of ${bytes(load.heapMaxBytes)}`])],
    ["Running", ofLoad((load) => count(load.running)), "number"],
    ["Queued", ofLoad((load) => count(load.queued)), "number"],
    ["Done", ofLoad((load) => count(load.completed)), "number"],
    ["Failed", failed, "number"],
    ["Health", (node) => (node.issues.length > 0 ? node.issues.map(issue) : node.load ? "no issues" : ""), "text"],
  ], rows, "No node has replied yet.");
}

/** Each worker's copy of the replicated state, with the findings of its two health checks. */
export function replicatedState(usages, cluster, lanes) {
  const labels = new Map([["replication", "lag"], ["state", "memory"]]);
  const rows = nodeRows(cluster, lanes)
    .filter((node) => node.worker && node.state !== "left")
    .map((node) => ({ ...node, usage: usages.find((each) => each.node === node.name) }));
  const size = ({ usage }) =>
    usage ? [progress(usage.bytes, usage.limitBytes), `${bytes(usage.bytes)} of ${bytes(usage.limitBytes)}`] : "–";
  const health = (node) => {
    if (BAD.includes(node.state)) {
      return [stateBadge(node.state), " This worker cannot be reached, so it falls behind when others write."];
    }
    const issues = node.issues.filter((each) => labels.has(each.check))
      .map((each) => element("div", {}, badge(labels.get(each.check), each.blocking ? "bad" : "warning"), ` ${each.text}`));
    if (issues.length > 0) {
      return issues;
    }
    return node.usage ? "reports no issues" : [badge("no report", "warning"), " This worker replies late, or does not run replicated state."];
  };
  return limitedTable([
    ["Worker", (node) => node.name, "text"],
    ["Size and limit", size],
    ["Health", health, "text"],
  ], rows, "No worker is up.");
}

/** The results that stay on the workers. A cluster that has had none shows no table. */
export function sharedResults(list) {
  if (!list?.some((each) => each.memoryBytes + each.spilledBytes + each.fetchedBytes > 0)) {
    return [];
  }
  return limitedTable([
    ["Shared results on", (each) => each.node, "text"],
    ["In memory", (each) => bytes(each.memoryBytes), "number"],
    ["On disk", (each) => bytes(each.diskBytes), "number"],
    ["Spilled so far", (each) => bytes(each.spilledBytes), "number"],
    ["Fetched so far", (each) => bytes(each.fetchedBytes), "number"],
  ], list, "");
}

export function healing(status) {
  const title = element("strong", {}, "Self-healing: ");
  if (status === null) {
    return [title, "these nodes have no provisioner, so nothing restarts or adds nodes."];
  }
  const next = status.step
    ? element("span", { class: "warning" }, `${status.acts ? "the next step is" : "the advice is"} to ${status.step}: ${status.reason}.`)
    : `no step is planned: ${status.reason}.`;
  const underWay = status.underWay.map((step) => ` Under way: ${step}.`).join("");
  return [title, next, underWay, element("span", { class: "note" }, ` Mode ${status.mode}, led by ${status.leader}.`)];
}

export function jobs(list) {
  const done = ({ inputs }) =>
    inputs.total < 0
      ? count(inputs.done)
      : [progress(inputs.done + inputs.failed, inputs.total), `${count(inputs.done)} of ${count(inputs.total)}`];
  const failed = ({ id, inputs }) => (inputs.failed > 0 ? jobLink(id, element("span", { class: "bad" }, count(inputs.failed))) : "0");
  const older = list.length >= JOBS_OF_A_WORKER ? warning(`Earlier jobs may be missing, because a worker keeps ${JOBS_OF_A_WORKER}.`) : null;
  const unknown = list.some((job) => job.state === "unknown") ? note(UNKNOWN_JOB) : null;
  return [older, unknown, ...limitedTable([
    ["Job", (job) => jobLink(job.id, job.name), "text"],
    ["State", (job) => stateBadge(job.state)],
    ["Done", done],
    ["Failed", failed, "number"],
    ["Rate", (job) => rate(job.perSecond), "number"],
    ["Elapsed", (job) => duration(job.elapsedMillis), "number"],
    ["Time left", (job) => (job.state === "running" ? duration(job.remainingMillis) : ""), "number"],
    ["Reused", (job) => (job.inputs.reused > 0 ? count(job.inputs.reused) : ""), "number"],
    ["Submitter", (job) => job.submitter, "text"],
  ], list, "No job has run since the workers started. Start one with: cusinart submit FILE")];
}

/** The programs whose main runs on a worker. Most clusters have none, and show no table. */
export function programs(list) {
  if (!list?.length) {
    return [];
  }
  return limitedTable([
    ["Program", (program) => program.name, "text"],
    ["Owner", (program) => program.owner, "text"],
    ["State", (program) => stateBadge(program.state)],
    ["Exit status", (program) => (program.exitStatus < 0 ? "" : `${program.exitStatus}`), "number"],
    ["Elapsed", (program) => duration(program.elapsedMillis), "number"],
    ["Note", (program) => program.detail, "text"],
  ], list, "");
}

export function events(list) {
  const alarming = ["suspected", "down", "removed", "crashed", "gc-pause"];
  const omitted = (list[0]?.sequence ?? 0) - list.length;
  return [omitted > 0 ? warning(`The list is incomplete: ${count(omitted)} earlier events are left out.`) : null, ...limitedTable([
    ["Time", (event) => clock(event.wallMillis)],
    ["Kind", (event) => element("span", { class: alarming.includes(event.kind) ? "bad" : "" }, event.kind)],
    ["Event", (event) => event.text, "text"],
  ], list, "There are no events.")];
}

export function shards(list) {
  const replica = (each) => {
    const state = each.state === "leader" || each.state === "follower" ? [] : [each.state];
    const details = [...state, ...(each.lag > 0 ? [`${count(each.lag)} behind`] : [])];
    return each.node + (details.length > 0 ? ` (${details.join(", ")})` : "");
  };
  const problemsFirst = list.toSorted((a, b) => Boolean(b.note) - Boolean(a.note));
  return limitedTable([
    ["Space", (shard) => shard.space, "text"],
    ["Shard", (shard) => shard.shard, "number"],
    ["Leader", (shard) => shard.leader || badge("none", "bad")],
    ["Term", (shard) => shard.term, "number"],
    ["Replicas", (shard) => shard.replicas.map(replica).join(", "), "text"],
    ["Health", (shard) => (shard.note ? element("span", { class: "warning" }, shard.note) : "complete"), "text"],
  ], problemsFirst, "No worker that replies has shards.");
}

export function logs(reply) {
  if (reply === null) {
    return [note("No worker that replies runs the commit log.")];
  }
  const rows = reply.logs.flatMap((log) => (log.groups.length > 0 ? log.groups : [null]).map((group) => ({ log, group })));
  const lag = ({ group }) =>
    group ? [count(group.lag), group.expired > 0 ? element("div", { class: "note bad" }, `${count(group.expired)} expired unread`) : null] : "";
  return limitedTable([
    ["Log", ({ log }) => log.name, "text"],
    ["Records", ({ log }) => count(log.next - log.first), "number"],
    ["Size", ({ log }) => bytes(log.bytes), "number"],
    ["Consumer group", ({ group }) => group?.name ?? "", "text"],
    ["Offset", ({ group }) => (group ? count(group.offset) : ""), "number"],
    ["Lag", lag, "number"],
  ], rows, "There are no logs.");
}

export function files(store) {
  if (store === null) {
    return [note("No worker that replies runs the file store.")];
  }
  const problems = [
    store.lostKeys.length > 0 ? `Objects with lost data: ${count(store.lostKeys.length)}.` : "",
    store.unreachableChunks > 0 ? `Chunks that are only on nodes that are down: ${count(store.unreachableChunks)}.` : "",
    store.missingCopies > 0 ? `Missing copies: ${count(store.missingCopies)}.` : "",
  ];
  return [
    element("p", {}, `Buckets: ${count(store.buckets)}. Objects: ${count(store.objects)}, with ${bytes(store.bytes)}. `,
      element("span", { class: "bad" }, problems.join(" "))),
    ...limitedTable([
      ["Node", (node) => node.name, "text"],
      ["State", (node) => stateBadge(node.state)],
      ["Chunks", (node) => count(node.chunks), "number"],
      ["Missing", (node) => count(node.missing), "number"],
      ["Free", (node) => (node.state === "down" ? "" : bytes(node.freeBytes)), "number"],
    ], store.nodes, ""),
  ];
}
