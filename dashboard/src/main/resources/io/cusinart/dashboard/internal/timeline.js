// The timeline: one lane per worker, one bar per attempt.

import { timeAxis } from "./charts.js";
import { byId, color, element, update } from "./dom.js";
import { count, duration, notableInput, outcome, rate } from "./format.js";
import { findSlowWorkers } from "./slow.js";

const AXIS_HEIGHT = 24;
const LANE_PADDING = 7;
const MAX_TALL_LANES = 12;
const MAX_ROW_HEIGHT = 26;
const MAX_ARROWS = 40;
const OUTAGE_LABELS = { silent: "no reply", restarted: "down, then restarted", left: "left the cluster" };

const endOf = (bar) => bar.start + bar.millis;

/** Assigns rows, so that concurrent bars do not overlap (greedy interval partitioning). */
function assignRows(bars) {
  const ends = [];
  const counts = [];
  const placed = bars.toSorted((a, b) => a.start - b.start).map((bar) => {
    // The start of a bar is uncertain by the time that the worker's reply has taken.
    const free = ends.findIndex((end) => end <= bar.start + Math.min(100, bar.millis / 4) + 1);
    const row = free < 0 ? ends.length : free;
    ends[row] = endOf(bar);
    counts[row] = (counts[row] ?? 0) + 1;
    return { bar, row };
  });
  return { placed, counts };
}

function kindOf(bar, slow) {
  if (bar.state !== "completed" && bar.state !== "running") {
    return bar.state;
  }
  if (bar.repeats) {
    return "repeated";
  }
  return slow.has(bar) ? "slow" : bar.state;
}

/** Draws the lanes with uPlot's axis and selection, and handles the pointer. */
export class Timeline {
  #plot;
  #lanes = [];
  #boxes = [];
  #now = 0;

  /** The last movement of the pointer, while that is over the timeline. */
  #pointer = null;

  /** @param onZoom is called with the start and the end of a time range that the user selects */
  constructor(onZoom) {
    const options = {
      width: 100,
      height: 100,
      padding: [0, 24, 0, 0],
      legend: { show: false },
      cursor: { x: false, y: false, points: { show: false }, drag: { setScale: false, dist: 5 } },
      scales: { x: { time: false, auto: false, range: (_plot, min, max) => [min, max] }, y: { range: [0, 1] } },
      axes: [timeAxis(), { show: false }],
      series: [{}, { paths: () => null, points: { show: false } }],
      hooks: {
        draw: [(plot) => this.#paint(plot)],
        setSelect: [(plot) => {
          const { left, width } = plot.select;
          if (width > 0) {
            plot.setSelect({ width: 0, height: 0 }, false);
            onZoom(plot.posToVal(left, "x"), plot.posToVal(left + width, "x"));
          }
        }],
      },
    };
    this.#plot = new uPlot(options, [[], []], byId("timeline"));
    const { over } = this.#plot;
    over.addEventListener("mousemove", (event) => this.#showTooltip(event));
    over.addEventListener("mouseleave", () => this.#showTooltip(null));
    over.addEventListener("click", (event) => {
      const bar = this.#barAt(event);
      if (bar) {
        location.hash = bar.failure?.task ?? bar.input?.task ?? bar.task;
      }
    });
  }

  draw(lanes, ended, from, to, now) {
    const bars = [...ended, ...lanes.flatMap((lane) => lane.running)].filter((bar) => endOf(bar) >= from && bar.start <= to);
    const slow = findSlowWorkers(bars);
    const byNode = Map.groupBy(bars, (bar) => bar.node);
    this.#now = now;
    this.#lanes = lanes.map((lane) =>
      ({ ...lane, slow: slow.factors.get(lane.node), slowBars: slow.bars, ...assignRows(byNode.get(lane.node) ?? []) }));

    const compact = lanes.length > MAX_TALL_LANES;
    const laneHeight = compact ? 20 : lanes.length <= 4 ? 68 : 42;
    byId("lanes").classList.toggle("compact", compact);
    const size = { width: byId("timeline").clientWidth, height: Math.max(1, lanes.length) * laneHeight + AXIS_HEIGHT };
    byId("lane-labels").style.setProperty("--lane-height", `${laneHeight}px`);
    update(byId("lane-labels"), this.#lanes.map(label));
    this.#plot.batch(() => {
      if (size.width !== this.#plot.width || size.height !== this.#plot.height) {
        this.#plot.setSize(size);
      }
      this.#plot.setData([[from, to], [0, 1]], false);
      this.#plot.setScale("x", { min: from, max: to });
    });
  }

  #paint(plot) {
    const { ctx } = plot;
    const scale = uPlot.pxRatio;
    const width = plot.bbox.width / scale;
    const laneHeight = plot.bbox.height / scale / this.#lanes.length;
    const x = (time) => Math.max(-2, Math.min(width + 2, plot.valToPos(time, "x")));
    ctx.save();
    ctx.translate(plot.bbox.left, plot.bbox.top);
    ctx.scale(scale, scale);
    ctx.beginPath();
    ctx.rect(0, 0, width, laneHeight * this.#lanes.length);
    ctx.clip();
    this.#boxes = this.#lanes.flatMap((lane, index) => layOut(lane, index * laneHeight, laneHeight, x));
    this.#lanes.forEach((lane, index) => {
      ctx.fillStyle = color("line");
      ctx.fillRect(0, (index + 1) * laneHeight - 1, width, 1);
      lane.outages.forEach((outage) =>
        paintOutage(ctx, outage.kind, x(outage.start), x(outage.end ?? this.#now), index * laneHeight, laneHeight - 1));
    });
    paintBars(ctx, this.#boxes);
    ctx.strokeStyle = color("repeated");
    for (const box of this.#boxes.filter((each) => each.bar.repeats).slice(-MAX_ARROWS)) {
      const index = this.#lanes.findIndex((lane) => lane.node === box.bar.repeats.node);
      if (index >= 0 && box.left > 0 && box.bar.repeats.node !== box.bar.node) {
        const outage = this.#lanes[index].outages.findLast((each) => each.start <= box.bar.start);
        const caused = outage && (outage.end ?? this.#now) >= box.bar.start;
        paintArrow(ctx, x(caused ? outage.start : box.bar.start), (index + 0.5) * laneHeight, box);
      }
    }
    ctx.restore();
    this.#showTooltip(this.#pointer);
  }

  #barAt(event) {
    const origin = this.#plot.over.getBoundingClientRect();
    const x = event.clientX - origin.left;
    const y = event.clientY - origin.top;
    const hits = this.#boxes.filter((box) =>
      x >= box.left - 2 && x <= box.left + box.width + 2 && y >= box.top - 1 && y <= box.top + box.height + 1);
    return (hits.find((box) => box.prominent) ?? hits.at(-1))?.bar;
  }

  #showTooltip(event) {
    this.#pointer = event;
    const bar = event && this.#barAt(event);
    const tooltip = byId("tooltip");
    tooltip.hidden = !bar;
    this.#plot.over.style.cursor = bar ? "pointer" : "";
    if (bar) {
      tooltip.textContent = describe(bar);
      tooltip.style.left = `${Math.max(0, Math.min(event.clientX + 12, innerWidth - 370))}px`;
      tooltip.style.top = `${event.clientY + 16}px`;
    }
  }
}

function describe(bar) {
  const { input } = bar;
  const batch = bar.elements > 1;
  return [
    input?.job ? `Job ${input.job}` : bar.computation,
    batch ? `${bar.task}, a batch of ${count(bar.elements)}` : bar.task,
    `${duration(bar.millis)}, ${outcome(bar)}`,
    batch && input ? notableInput(bar) : input?.input,
  ].filter(Boolean).join("\n");
}

function label(lane) {
  const outage = lane.outages.at(-1);
  let detail = element("span", { class: "note", title: lane.note }, lane.note ? "no timeline" : "");
  if (outage && outage.end === null) {
    detail = element("span", { class: outage.kind === "left" ? "note" : "note bad" }, OUTAGE_LABELS[outage.kind]);
  } else if (lane.slow) {
    detail = element("span", { class: "slow" }, `${lane.slow.toFixed(1)} times slower`);
  } else if (lane.perSecond !== null) {
    detail = element("span", { class: "note" }, rate(lane.perSecond), lane.sampled ? ", sampled" : "");
  }
  return element("div", {}, element("strong", { title: lane.node }, lane.node), detail);
}

function layOut(lane, laneTop, laneHeight, x) {
  // Rows with few bars are thinner, so that a brief peak of concurrency does not shrink all bars.
  const weights = lane.counts.map((bars) => bars ** 0.7);
  const padding = Math.min(LANE_PADDING, laneHeight / 6);
  const unit = (laneHeight - 2 * padding) / weights.reduce((sum, each) => sum + each, 0);
  const heights = weights.map((weight) => Math.min(MAX_ROW_HEIGHT, weight * unit));
  const tops = [laneTop + padding];
  heights.forEach((height) => tops.push(tops.at(-1) + height));
  return lane.placed.map(({ bar, row }) => {
    const kind = kindOf(bar, lane.slowBars);
    const prominent = kind === "failed" || kind === "repeated" || kind === "lost";
    const left = x(bar.start);
    return {
      bar,
      kind,
      prominent,
      left,
      top: tops[row],
      width: Math.max(prominent ? 4 : 1, x(endOf(bar)) - left - 1),
      height: Math.max(prominent ? 4 : 1, heights[row] - (heights[row] > 5 ? 2 : 0)),
    };
  });
}

function paintOutage(ctx, kind, left, right, top, height) {
  if (right <= 0 || right <= left) {
    return;
  }
  ctx.fillStyle = color(kind === "left" ? "cancelled" : "failed");
  ctx.globalAlpha = 0.15;
  ctx.fillRect(left, top, right - left, height);
  ctx.globalAlpha = 1;
  ctx.fillRect(left, top, 2, height);
  ctx.font = "600 12px system-ui, Inter, sans-serif";
  ctx.textAlign = "right";
  ctx.textBaseline = "middle";
  if (ctx.measureText(OUTAGE_LABELS[kind]).width + 16 < right - left) {
    ctx.fillText(OUTAGE_LABELS[kind], right - 8, top + height / 2);
  }
}

/** Paints the kinds in an order that leaves failures on top. */
function paintBars(ctx, boxes) {
  const byKind = Map.groupBy(boxes, (box) => box.kind);
  for (const kind of ["cancelled", "completed", "slow", "running", "repeated", "failed"]) {
    ctx.fillStyle = color(kind);
    byKind.get(kind)?.forEach((box) => ctx.fillRect(box.left, box.top, box.width, box.height));
  }
  ctx.strokeStyle = color("failed");
  for (const box of byKind.get("lost") ?? []) {
    ctx.lineWidth = Math.min(1.5, box.height / 8);
    ctx.strokeRect(box.left, box.top + 1, box.width, box.height - 2);
  }
  ctx.lineWidth = 1.2;
}

function paintArrow(ctx, fromX, fromY, box) {
  const toY = box.top + box.height / 2;
  ctx.beginPath();
  ctx.moveTo(fromX, fromY);
  ctx.bezierCurveTo(fromX + 14, fromY, box.left - 22, toY, box.left, toY);
  ctx.moveTo(box.left - 5, toY - 4);
  ctx.lineTo(box.left, toY);
  ctx.lineTo(box.left - 5, toY + 4);
  ctx.stroke();
}
