// The first part of the timeline's script: the state of the view, and drawing on the canvas. The page needs no
// network and no library. report_html.c writes DATA:
//
//   ops          the operations; see `ops` below
//   procs, keys  the names of the processes and keys, to which operations refer by index
//   parts        the result for each per-key sub-history: its `order` of operations, the `states` after them, the
//                `core` (the counterexample), and `end`, the position from which no order exists
//   cycles       the anomalies: `nodes` are operations, and `edges` is empty unless they form a cycle
//   pmax         the last position; a position is the rank of an event in the history
//   tmin, tmax   the range of timestamps; `timed` is true if there are any, `ns` if they are nanoseconds

const NONE = -1;
const OK = 0;
const UNKNOWN = 1;
const FAILED = 2;
const GUTTER = 110; // width of the column of process names, in pixels
const FONT = "12px system-ui,sans-serif";
const ZOOM_STEP = 1.6;
const SCROLL_STEP = 60;

// `call` and `ret` are positions; `ret` is NONE for an operation that never returned.
const ops = DATA.ops.map(([process, key, call, ret, callTime, retTime, label, status, lines]) => (
  { process, key, call, ret, callTime, retTime, label, status, lines }
));

const timeAtPosition = [];
for (const op of ops) {
  timeAtPosition[op.call] = op.callTime;
  if (op.ret >= 0) timeAtPosition[op.ret] = op.retTime;
}

const byId = (id) => document.getElementById(id);
const canvas = byId("canvas");
const context = canvas.getContext("2d");

// What the user has chosen.
const view = {
  key: NONE,
  part: NONE,
  selected: NONE,
  hovered: NONE,
  realTime: false,
  onlyCore: false,
  left: 0, // the axis value at the right edge of the gutter
  scale: 1, // pixels for each unit of the axis
  scroll: 0, // vertical, in pixels
};

// What follows from the view.
const marks = new Map(); // operation index -> {core, number, point, state, partial}
let ranks = null; // while only the core is shown: position -> rank among the core's events, from 1
let rankedEvents = []; // {position, time} of those events, in order
let rows = [];
let rowOf = []; // by operation index; undefined for a hidden operation
let rowHeight = 26;
let hitBoxes = []; // the bars of the last frame

function escapeHtml(text) {
  const entities = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };
  return String(text).replace(/[&<>"]/g, (character) => entities[character]);
}

// ---- The horizontal axis: ranks, timestamps or positions ----

function axisStart() {
  return !ranks && view.realTime ? DATA.tmin : 0;
}

function axisEnd() {
  if (ranks) return rankedEvents.length + 1;
  return view.realTime ? DATA.tmax : DATA.pmax;
}

function startOf(op) {
  if (ranks) return ranks.get(op.call);
  return view.realTime ? op.callTime : op.call;
}

function endOf(op) {
  if (op.ret < 0) return axisEnd();
  if (ranks) return ranks.get(op.ret);
  return (view.realTime ? op.retTime : op.ret) ?? axisEnd();
}

const axisShowsPositions = () => !view.realTime && !ranks;
const xOf = (value) => GUTTER + (value - view.left) * view.scale;
const yOf = (row) => 26 + row * rowHeight - view.scroll;

function formatTime(time) {
  return DATA.ns ? `${(time / 1e9).toFixed(view.scale > 1e-5 ? 6 : 3)} s` : String(Math.round(time));
}

// A position is labelled with the time of the latest event up to it, if the history has times.
function positionLabel(position) {
  for (let earlier = Math.round(position); DATA.timed && earlier >= 0; earlier--) {
    if (timeAtPosition[earlier] != null) return formatTime(timeAtPosition[earlier]);
  }
  return String(Math.round(position));
}

// The distance between ticks: 1, 2 or 5 times a power of ten, and at least 90 pixels.
function tickStep() {
  if (ranks) return 1;
  const least = 90 / view.scale;
  const power = Math.pow(10, Math.floor(Math.log10(Math.max(least, 1e-9))));
  const steps = [1, 2, 5, 10].map((factor) => factor * power);
  return steps.find((step) => step >= least && (view.realTime || step >= 1)) ?? 1;
}

function tickLabel(value, step) {
  if (ranks) {
    const event = rankedEvents[value - 1];
    if (view.scale <= 70) return "";
    return DATA.timed && event.time !== null ? formatTime(event.time) : String(event.position);
  }
  if (view.realTime) return formatTime(value);
  if (value < 0 || value > axisEnd()) return "";
  const label = positionLabel(value);
  return value >= step && label === positionLabel(value - step) ? "" : label;
}

function visibleTicks(width) {
  const step = tickStep();
  const ticks = [];
  for (let value = Math.ceil(view.left / step) * step; xOf(value) < width; value += step) {
    if (xOf(value) < GUTTER || (ranks && !rankedEvents[value - 1])) continue;
    ticks.push({ x: xOf(value), label: tickLabel(value, step) });
  }
  return ticks;
}

// ---- Marks and rows ----

function addMark(index, fields) {
  marks.set(index, Object.assign(marks.get(index) ?? {}, fields));
}

const inCore = (index) => Boolean(marks.get(index)?.core);
const coreIndices = () => [...marks.keys()].filter(inCore);

// Marks the linearization and the counterexample of the chosen part, or of all parts of the chosen key.
function markParts() {
  const ofKey = (part) => view.key < 0 || part.key === view.key || part.key < 0;
  marks.clear();
  for (const part of view.part >= 0 ? [DATA.parts[view.part]] : DATA.parts.filter(ofKey)) {
    let point = -1;
    part.order?.forEach((index, step) => {
      point = Math.max(point, ops[index].call);
      addMark(index, { number: step + 1, point, state: part.states?.[step], partial: part.partial });
    });
    part.core?.forEach((index) => addMark(index, { core: true }));
  }
  if (view.part < 0) DATA.cycles.forEach(markCycle);
}

function markCycle(cycle) {
  cycle.nodes.forEach((index) => addMark(index, { core: true }));
}

function rankCoreEvents() {
  ranks = null;
  rankedEvents = [];
  if (!view.onlyCore) return;
  const times = new Map();
  for (const index of coreIndices()) {
    const op = ops[index];
    times.set(op.call, op.callTime);
    if (op.ret >= 0) times.set(op.ret, op.retTime);
  }
  if (!times.size) return;
  rankedEvents = [...times].map(([position, time]) => ({ position, time })).sort((a, b) => a.position - b.position);
  ranks = new Map(rankedEvents.map((event, index) => [event.position, index + 1]));
}

// Numerically if both names are numbers, otherwise as text.
function compareProcesses(a, b) {
  return DATA.procs[a] - DATA.procs[b] || (DATA.procs[a] < DATA.procs[b] ? -1 : 1);
}

// Gives each process as many rows as it has overlapping operations.
function layOutRows() {
  rankCoreEvents();
  const byProcess = new Map();
  ops.forEach((op, index) => {
    const visible = ranks ? inCore(index) : view.key < 0 || op.key === view.key;
    if (!visible) return;
    if (!byProcess.has(op.process)) byProcess.set(op.process, []);
    byProcess.get(op.process).push(index);
  });
  rows = [];
  rowOf = [];
  for (const process of [...byProcess.keys()].sort(compareProcesses)) {
    const laneEnds = [];
    for (const index of byProcess.get(process)) {
      const op = ops[index];
      const free = laneEnds.findIndex((end) => end <= op.call);
      const lane = free < 0 ? laneEnds.length : free;
      laneEnds[lane] = op.ret < 0 ? Infinity : op.ret;
      rowOf[index] = rows.length + lane;
    }
    laneEnds.forEach((_, lane) => rows.push({ process, first: lane === 0 }));
  }
  rowHeight = rows.length > 24 ? 18 : rows.length > 8 ? 26 : 34;
}

// ---- Drawing. A `frame` holds the size of the canvas, the colors and the settings for one redraw. ----

function readColors() {
  const style = getComputedStyle(document.documentElement);
  const color = (name) => style.getPropertyValue(`--${name}`).trim();
  return {
    background: color("background"),
    text: color("text"),
    dim: color("dim"),
    line: color("line"),
    stripe: color("stripe"),
    byStatus: [color("ok"), color("unknown"), color("failed")],
    okBorder: color("ok-border"),
    unknownBorder: color("unknown-border"),
    bad: color("bad"),
    core: color("core"),
    coreBorder: color("core-border"),
    point: color("point"),
    accent: color("accent"),
  };
}

function fillRect(color, x, y, width, height) {
  context.fillStyle = color;
  context.fillRect(x, y, width, height);
}

function strokeRect(color, lineWidth, x, y, width, height) {
  context.strokeStyle = color;
  context.lineWidth = lineWidth;
  context.strokeRect(x, y, width, height);
  context.lineWidth = 1;
}

function strokeLine(color, fromX, fromY, toX, toY) {
  context.strokeStyle = color;
  context.beginPath();
  context.moveTo(fromX, fromY);
  context.lineTo(toX, toY);
  context.stroke();
}

function fillText(color, text, x, y) {
  context.fillStyle = color;
  context.fillText(text, x, y);
}

// Calls paint() with drawing restricted to a span of one row.
function clipToRow(x, y, width, paint) {
  context.save();
  context.beginPath();
  context.rect(x, y, width, rowHeight);
  context.clip();
  paint();
  context.restore();
}

const isActive = (index) => index === view.hovered || index === view.selected;

// A label moves up to make room for the linearization point below it.
function labelY(frame, bar) {
  const raised = frame.showPoints && marks.get(bar.index)?.number && rowHeight > 20;
  return bar.y + rowHeight / 2 - (raised ? 4 : 0);
}

function drawLabelInside(frame, bar, label) {
  clipToRow(bar.x, bar.y, bar.width - 3, () => {
    fillText(frame.colors.text, label, Math.max(bar.x, GUTTER) + 5, labelY(frame, bar));
  });
}

// The bars in the viewport. A very thin bar that would only cover the previous one is dropped.
function visibleBars(frame) {
  const bars = [];
  const rowEnds = [];
  ops.forEach((op, index) => {
    const row = rowOf[index];
    if (row === undefined) return;
    const y = yOf(row);
    if (y < -rowHeight || y > frame.height) return;
    const startX = xOf(startOf(op));
    const endX = xOf(endOf(op));
    if (endX < GUTTER || startX > frame.width) return;
    const core = inCore(index);
    const x = Math.max(startX, GUTTER - 2);
    const width = Math.max(core ? 5 : 2, Math.min(endX, frame.width + 50) - x);
    if (width <= 2 && rowEnds[row] >= x + 1 && !core && index !== view.hovered) return;
    rowEnds[row] = x + width;
    bars.push({ index, x, y, width, core });
  });
  return bars;
}

function drawBar(frame, bar) {
  const { colors } = frame;
  const { index, x, y, width, core } = bar;
  const op = ops[index];
  context.globalAlpha = op.status === FAILED ? 0.6 : 1;
  fillRect(core ? colors.core : colors.byStatus[op.status], x, y + 3, width, rowHeight - 6);
  if (isActive(index) || (frame.query && op.label.includes(frame.query))) {
    strokeRect(colors.accent, 2, x + 1, y + 4, Math.max(width - 2, 1), rowHeight - 8);
  } else if (width > 6) {
    const border = core ? colors.coreBorder : op.status === UNKNOWN ? colors.unknownBorder : colors.okBorder;
    strokeRect(border, 1, x + 0.5, y + 3.5, width - 1, rowHeight - 7);
  }
  // A notch at the end shows that the operation never returned.
  if (op.ret < 0 && width > 12) {
    context.fillStyle = colors.background;
    context.beginPath();
    context.moveTo(x + width, y + 3);
    context.lineTo(x + width - 7, y + rowHeight / 2);
    context.lineTo(x + width, y + rowHeight - 3);
    context.fill();
  }
  if (width > (rowHeight > 20 ? 26 : 40)) drawLabelInside(frame, bar, op.label);
  context.globalAlpha = 1;
}

function drawCoreBar({ colors }, { index, x, y, width }) {
  const active = isActive(index);
  fillRect(colors.core, x, y + 2, width, rowHeight - 4);
  strokeRect(active ? colors.accent : colors.coreBorder, active ? 2 : 1, x + 0.5, y + 2.5, width - 1, rowHeight - 5);
}

// The x of a label to the right or left of its bar; NONE if the other bars leave no room.
function labelBeside(frame, bar, bars, labelWidth) {
  let freeFrom = GUTTER;
  let freeTo = frame.width;
  for (const other of bars) {
    if (other === bar || other.y !== bar.y) continue;
    if (other.x > bar.x) freeTo = Math.min(freeTo, other.x);
    else freeFrom = Math.max(freeFrom, other.x + other.width);
  }
  if (bar.x + bar.width + labelWidth + 8 < freeTo) return bar.x + bar.width + 4;
  return bar.x - labelWidth - 8 > freeFrom ? bar.x - labelWidth - 4 : NONE;
}

function drawCoreLabel(frame, bar, bars) {
  const label = ops[bar.index].label.slice(0, 60);
  const labelWidth = context.measureText(label).width;
  if (bar.width > labelWidth + 10) {
    fillText(frame.colors.text, label, Math.max(bar.x, GUTTER) + 5, labelY(frame, bar));
    return;
  }
  const x = labelBeside(frame, bar, bars, labelWidth);
  if (x !== NONE) {
    context.globalAlpha = 0.85;
    fillRect(frame.colors.background, x - 2, bar.y + 4, labelWidth + 4, rowHeight - 8);
    context.globalAlpha = 1;
    fillText(frame.colors.text, label, x, labelY(frame, bar));
  } else if (bar.width > 26) {
    drawLabelInside(frame, bar, label);
  }
}

function drawLinearization({ colors }, bars) {
  const points = [];
  for (const bar of bars) {
    const mark = marks.get(bar.index);
    if (!mark?.number) continue;
    const y = rowHeight > 20 ? bar.y + rowHeight - 8 : bar.y + rowHeight / 2;
    points.push({ x: xOf(mark.point + 0.35), y, number: mark.number });
  }
  points.sort((a, b) => a.number - b.number);

  // Lines connect consecutive points only if all points belong to one linearization.
  if (view.part >= 0 || DATA.parts.length === 1) {
    context.strokeStyle = colors.point;
    context.globalAlpha = 0.35;
    context.beginPath();
    points.forEach((point, index) => {
      const previous = points[index - 1];
      if (previous?.number !== point.number - 1) return;
      context.moveTo(previous.x, previous.y);
      context.lineTo(point.x, point.y);
    });
    context.stroke();
    context.globalAlpha = 1;
  }

  if (points.length >= 1500) return;
  context.fillStyle = colors.point;
  context.font = "10px system-ui";
  for (const point of points) {
    if (point.x < GUTTER) continue;
    context.beginPath();
    context.arc(point.x, point.y, 3, 0, 2 * Math.PI);
    context.fill();
    if (view.scale > 16) context.fillText(point.number, point.x + 5, point.y);
  }
  context.font = FONT;
}

function drawOperations(frame) {
  const bars = visibleBars(frame);
  bars.forEach((bar) => drawBar(frame, bar));
  hitBoxes = bars;
  // The failing operations are drawn again, on top of the others.
  const coreBars = ranks ? [] : bars.filter((bar) => bar.core);
  if (coreBars.length < 60) {
    coreBars.forEach((bar) => drawCoreBar(frame, bar));
    coreBars.forEach((bar) => drawCoreLabel(frame, bar, coreBars));
    hitBoxes = bars.concat(coreBars);
  }
  if (frame.showPoints) drawLinearization(frame, bars);
}

// The x of the event from which no order exists; NONE if there is none to show.
function prefixEndX() {
  const part = view.part >= 0 ? DATA.parts[view.part] : DATA.parts.find((candidate) => candidate.end > 0);
  return part?.end > 0 && axisShowsPositions() ? xOf(part.end) : NONE;
}

function drawGrid({ colors, width, height }, ticks) {
  fillRect(colors.background, 0, 0, width, height);
  for (let row = 1; row < rows.length; row += 2) {
    if (yOf(row) >= 0 && yOf(row) <= height) fillRect(colors.stripe, 0, yOf(row), width, rowHeight);
  }
  for (const tick of ticks) strokeLine(colors.line, tick.x, 20, tick.x, height);
  const endX = prefixEndX();
  if (endX > GUTTER) {
    context.setLineDash([5, 4]);
    strokeLine(colors.bad, endX, 20, endX, height);
    context.setLineDash([]);
  }
}

function drawProcessNames({ colors, height }) {
  fillRect(colors.background, 0, 0, GUTTER - 4, height);
  rows.forEach((row, index) => {
    const y = yOf(index);
    if (!row.first || y <= 10 || y >= height) return;
    clipToRow(0, y, GUTTER - 8, () => fillText(colors.text, DATA.procs[row.process], 12, y + rowHeight / 2));
  });
}

function drawAxis({ colors, width }, ticks) {
  fillRect(colors.background, 0, 0, width, 22);
  strokeLine(colors.line, 0, 22.5, width, 22.5);
  fillText(colors.dim, "process", 12, 11);
  for (const tick of ticks) fillText(colors.dim, tick.label, tick.x + 3, 11);
}

function drawPrefixEndLabel({ colors, width, height }) {
  const endX = prefixEndX();
  if (endX <= GUTTER || endX >= width) return;
  const label = "no order exists from here on";
  const labelWidth = context.measureText(label).width;
  const x = endX + labelWidth + 8 < width ? endX + 4 : endX - labelWidth - 4;
  fillRect(colors.background, x - 2, height - 22, labelWidth + 4, 15);
  fillText(colors.bad, label, x, height - 14);
}

function draw() {
  const ratio = window.devicePixelRatio || 1;
  const frame = {
    width: canvas.clientWidth,
    height: canvas.clientHeight,
    colors: readColors(),
    query: byId("search").value,
    showPoints: byId("linearization").checked && axisShowsPositions(),
  };
  if (canvas.width !== frame.width * ratio || canvas.height !== frame.height * ratio) {
    canvas.width = frame.width * ratio;
    canvas.height = frame.height * ratio;
  }
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  context.font = FONT;
  context.textBaseline = "middle";
  view.scroll = Math.max(0, Math.min(view.scroll, rows.length * rowHeight + 60 - frame.height));

  const ticks = visibleTicks(frame.width);
  drawGrid(frame, ticks);
  drawOperations(frame);
  drawProcessNames(frame);
  drawAxis(frame, ticks);
  drawPrefixEndLabel(frame);
}
