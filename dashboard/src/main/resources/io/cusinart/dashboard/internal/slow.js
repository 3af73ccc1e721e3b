// Finds the workers on which equal work takes longer than on the others.

const SLOW_FACTOR = 2;
const MIN_SAMPLE = 5;
const MIN_MILLIS = 1;

const median = (numbers) => numbers.toSorted((a, b) => a - b)[numbers.length >> 1];

/**
 * Returns a key that attempts share only if they are comparable, or null. A name is not enough,
 * because all lambdas of a class have the same one.
 */
function workOf({ checksum, ofActor, input, task }) {
  if (input?.jobId) {
    return input.jobId;
  }
  const submitter = task.slice(0, task.lastIndexOf("-"));
  return checksum && !ofActor ? `${submitter} ${checksum} ${input?.job ?? ""}` : null;
}

/**
 * Compares the median times per input. Returns the highest factor of each worker that takes at least
 * twice as long as the others, and the bars of the work for which it does.
 */
export function findSlowWorkers(bars) {
  const slow = { factors: new Map(), bars: new Set() };
  const groups = Map.groupBy(bars.filter((bar) => bar.state === "completed"), workOf);
  groups.delete(null);
  for (const comparable of groups.values()) {
    const medians = [...Map.groupBy(comparable, (bar) => bar.node)]
      .filter(([, own]) => own.length >= MIN_SAMPLE)
      .map(([node, own]) => ({ node, own, millis: median(own.map((bar) => bar.millis / bar.elements)) }));
    for (const { node, own, millis } of medians) {
      const others = medians.filter((each) => each.node !== node).map((each) => each.millis);
      const factor = others.length === 0 ? 0 : millis / Math.max(MIN_MILLIS, median(others));
      if (factor >= SLOW_FACTOR) {
        slow.factors.set(node, Math.max(factor, slow.factors.get(node) ?? 0));
        own.forEach((bar) => slow.bars.add(bar));
      }
    }
  }
  return slow;
}
