// The plot: rows for faults, nodes, context switches, clients, latencies and throughput, on one canvas with one time axis.

const canvas = $("plot");
const pen = canvas.getContext("2d");
const GUTTER = 128; // for the names of rows
const MARGIN = 14;
const OVERVIEW = { top: 7, height: 14 };
const AXIS_BOTTOM = 44;
const FONT = "11px system-ui, sans-serif";

const plot = {
  width: 0,
  height: 0,
  rows: [], // {top, height, label, draw(row), itemAt(row, x, y)}
  headings: [],
  colors: {},
  matches: new Map(), // by node: the lines that pass the log's filters
};

const plotWidth = () => plot.width - GUTTER - MARGIN;
const xOf = (time) => GUTTER + ((time - view.from) / (view.to - view.from)) * plotWidth();
const timeOf = (x) => view.from + ((x - GUTTER) / plotWidth()) * (view.to - view.from);
const isVisible = (item) => item.to >= view.from && item.from <= view.to;

function color(name) {
  return (plot.colors[name] ??= getComputedStyle(canvas).getPropertyValue(`--${name}`));
}

function fill(name, x, y, width, height, alpha = 1) {
  pen.globalAlpha = alpha;
  pen.fillStyle = color(name);
  pen.fillRect(x, y, width, height);
  pen.globalAlpha = 1;
}

function outline(name, x, y, width, height, thickness) {
  pen.strokeStyle = color(name);
  pen.lineWidth = thickness;
  pen.strokeRect(x, y, width, height);
}

// Writes as much of the text as fits.
function write(name, text, x, y, room = Infinity, align = "left") {
  if (room < 24) return;
  text = printable(text.slice(0, 200));
  const width = pen.measureText(text).width;
  if (width > room) text = `${text.slice(0, Math.floor((text.length * room) / width) - 2)}…`;
  pen.fillStyle = color(name);
  pen.textAlign = align;
  pen.fillText(text, x, y + 0.5);
}

// Returns the left edge and the width of an interval in pixels, cut to the plot and at least `least` wide.
function extent(item, least) {
  const left = Math.max(xOf(item.from), GUTTER - 3);
  return [left, Math.max(Math.min(xOf(item.to), plot.width) - left, least)];
}

function nearest(items, distanceOf, within) {
  let best = null;
  for (const item of items) {
    const distance = distanceOf(item);
    if (distance <= within) [best, within] = [item, distance];
  }
  return best;
}

// Returns the interval nearest to x within four pixels, or null. An operation of the violation is preferred.
function intervalAt(items, x) {
  const distance = (item) => Math.max(xOf(item.from) - x, x - xOf(item.to ?? item.from), 0);
  return nearest(items.filter((item) => item.mark), distance, 4) ?? nearest(items, distance, 4);
}

// Distributes intervals over at most `most` rows, so that they overlap as little as possible.
function pack(items, most) {
  const rows = [];
  for (const item of items) {
    let row = rows.find((r) => r.end <= item.from);
    if (!row && rows.length < most) rows.push((row = { items: [], end: 0 }));
    row ??= rows.reduce((a, b) => (b.end < a.end ? b : a));
    row.items.push(item);
    row.end = Math.max(row.end, item.to);
  }
  return rows.map((row) => row.items);
}

function drawSelection(row, item) {
  const [x, width] = extent(item, 3);
  if (item === view.selected) outline("text", x - 0.5, row.top + 1, width + 1, row.height - 2, 1.5);
}

// ---- faults, nodes and context switches ----

const PIN_RADIUS = 5;
const BRIEF_LINES_MAX = 12;
const isBrief = (fault) => xOf(fault.to) - xOf(fault.from) < PIN_RADIUS;

// Draws a fault that is too short for a bar as a pin, with its description beside it if there is room.
function drawPin(row, fault, next) {
  const [x, middle] = [xOf(fault.from), row.top + row.height / 2];
  pen.beginPath();
  pen.arc(x, middle, PIN_RADIUS, 0, 2 * Math.PI);
  pen.fillStyle = color(fault.color);
  pen.fill();
  const room = Math.min(next ? xOf(next.from) : Infinity, xOf(view.to)) - x - 3 * PIN_RADIUS;
  write("text", sentenceById.get(fault.id) ?? fault.id, x + 2 * PIN_RADIUS, middle, room);
}

function drawFaults(row) {
  const visible = row.items.filter(isVisible);
  for (const [i, fault] of visible.entries()) {
    const [x, width] = extent(fault, 3);
    fill(fault.color, x, row.top + 2, width, row.height - 4, fault.idle ? 0.2 : 1);
    if (isBrief(fault) && !fault.idle) drawPin(row, fault, visible[i + 1]);
    const label = (fault.kind === "action" && sentenceById.get(fault.id)) || fault.target || fault.id;
    write(fault.idle ? "dim" : "panel", label, Math.max(x, GUTTER) + 4, row.top + row.height / 2, width - 8);
    drawSelection(row, fault);
  }
}

// Draws one tick for each pixel column in which the list has an entry.
function drawTicks(list, name, top, height) {
  for (let i = firstAt(list, view.from); i < list.length && list[i].from <= view.to; ) {
    const x = Math.floor(xOf(list[i].from));
    fill(name, x, top, 1, height);
    i = Math.max(i + 1, firstAt(list, timeOf(x + 1)));
  }
}

function drawNode(row) {
  const visible = row.items.filter(isVisible);
  // A short outage is wider than its time, so it is drawn over the state that follows it.
  for (const span of [...visible.filter((s) => s.state === "up"), ...visible.filter((s) => s.state !== "up")]) {
    const [x, width] = extent(span, span.state === "up" ? 1.5 : 4);
    fill(span.state, x, row.top + 2, width, row.height - 4);
    if (span.state !== "up" && row.height > 14 && width > 46) {
      const ink = { down: "panel", paused: "ink", exited: "dim" }[span.state];
      write(ink, span.state, Math.max(x, GUTTER) + 4, row.top + row.height / 2);
    }
    drawSelection(row, span);
  }
  const searching = $("search").value !== "";
  const height = searching ? row.height - 4 : Math.min(5, row.height - 4);
  drawTicks(plot.matches.get(row.node) ?? [], searching ? "accent" : "dim", row.top + row.height - 2 - height, height);
}

// Returns the item at a point of a node's row: a line of output near its lower edge, and otherwise a state.
function nodeItemAt(row, x, y) {
  const line = y > row.top + row.height - 8 && intervalAt(plot.matches.get(row.node) ?? [], x);
  return line || intervalAt(row.items, x);
}

// ---- operations ----

function drawClient(row) {
  const drawnTo = { ok: 0, fail: 0, info: 0, pending: 0 };
  for (const outcome of ["pending", "ok", "info", "fail"]) {
    for (const op of row.byOutcome.get(outcome) ?? []) {
      if (op.from > view.to) break;
      if (op.to < view.from) continue;
      const [x, width] = extent(op, 1.5);
      if (x + width < drawnTo[outcome] + 1) continue; // these pixels have its colour already
      drawnTo[outcome] = x + width;
      fill(outcome, x, row.top + 2, width > 4 ? width - 1 : width, row.height - 4);
      if (width > 44 && row.height > 13 && !op.mark) {
        write(outcome === "pending" ? "text" : "ink", opText(op), Math.max(x, GUTTER) + 4, row.top + row.height / 2, width - 8);
      }
    }
  }
  if (view.selected?.row === row && isVisible(view.selected)) drawSelection(row, view.selected);
}

const BADGE = 7.5; // the radius of the number beside an operation of the violation

// Returns the positions of the violation's numbered badges. Each is left of its operation, and further left if the next
// one's badge is there.
function badges() {
  const leftmost = new Map(); // by row
  return violation.filter(isVisible).reverse().map((op) => {
    const x = Math.min(extent(op, 4)[0] - BADGE - 2, (leftmost.get(op.row) ?? Infinity) - 2 * BADGE);
    leftmost.set(op.row, x);
    return { op, x: Math.max(x, GUTTER + BADGE), y: op.row.top + op.row.height / 2 };
  });
}

function drawViolation() {
  for (const { op, x: badgeX, y } of badges()) {
    const [x, width] = extent(op, 4);
    const textX = Math.max(x, badgeX + BADGE) + 4;
    fill("bad", x, op.row.top + 1, width, op.row.height - 2);
    if (op.row.height > 13) write("panel", opText(op), textX, y, x + width - textX - 2 * BADGE);
    drawSelection(op.row, op);
  }
  for (const { op, x, y } of badges()) {
    addShape(0, x, y, BADGE);
    pen.fillStyle = color("bad");
    pen.strokeStyle = color("panel");
    pen.lineWidth = 2;
    pen.stroke();
    pen.fill();
    write("panel", String(op.mark), x, y, Infinity, "center");
  }
}

// ---- latencies ----

const completed = ops.filter((op) => op.outcome !== "pending");
const completedByOutcome = groupBy(completed, (op) => op.outcome);
const SHAPES = ["●", "▲", "■", "◆", "▼"];
const shapeOf = new Map([...groupBy(ops, (op) => op.f).keys()].map((f, i) => [f, i % SHAPES.length]));
const decadeOf = (op) => Math.log10(Math.max(op.to - op.from, 100));
const lowDecade = Math.floor(completed.reduce((low, op) => Math.min(low, decadeOf(op)), 20));
const highDecade = Math.ceil(completed.reduce((high, op) => Math.max(high, decadeOf(op)), lowDecade + 1));

function latencyY(row, decade) {
  return row.top + row.height - 7 - ((decade - lowDecade) / (highDecade - lowDecade)) * (row.height - 14);
}

function addShape(shape, x, y, r) {
  const corners = [null, [0, -1.2, 1.2, 1, -1.2, 1], [-0.9, -0.9, 0.9, -0.9, 0.9, 0.9, -0.9, 0.9], [0, -1.3, 1.3, 0, 0, 1.3, -1.3, 0], [0, 1.2, 1.2, -1, -1.2, -1]][shape];
  pen.beginPath();
  if (!corners) pen.arc(x, y, r, 0, 2 * Math.PI);
  for (let i = 0; i < corners?.length; i += 2) pen.lineTo(x + corners[i] * r, y + corners[i + 1] * r);
}

function drawLatencies(row) {
  const range = (list) => list.slice(firstAt(list, view.from), firstAt(list, view.to + 1));
  const dense = firstAt(completed, view.to) - firstAt(completed, view.from) > 3000;
  for (let decade = lowDecade; decade <= highDecade; decade++) fill("grid", GUTTER, Math.round(latencyY(row, decade)), plotWidth(), 1);
  for (const outcome of ["ok", "info", "fail"]) {
    const taken = new Uint8Array((plot.width * row.height) >> 1); // cells of 2 by 2 pixels
    pen.fillStyle = color(outcome);
    for (const op of range(completedByOutcome.get(outcome) ?? [])) {
      const x = xOf(op.from);
      const y = latencyY(row, decadeOf(op));
      const cell = ((y - row.top) >> 1) * (plot.width >> 1) + (x >> 1);
      if (taken[cell]) continue;
      taken[cell] = 1;
      if (dense) {
        pen.fillRect(x - 1, y - 1, 2, 2);
      } else {
        addShape(shapeOf.get(op.f), x, y, 2.7);
        pen.fill();
      }
    }
  }
  for (const op of [...violation, view.selected]) {
    if (op?.type !== "op" || op.outcome === "pending") continue;
    addShape(0, xOf(op.from), latencyY(row, decadeOf(op)), 6);
    pen.strokeStyle = color(op === view.selected ? "text" : "bad");
    pen.lineWidth = 1.5;
    pen.stroke();
  }
}

function latencyItemAt(row, x, y) {
  const near = completed.slice(firstAt(completed, timeOf(x - 7)), firstAt(completed, timeOf(x + 7) + 1));
  return nearest(near, (op) => Math.hypot(xOf(op.from) - x, latencyY(row, decadeOf(op)) - y), 7);
}

// ---- throughput ----

const THROUGHPUT_STEPS = 100;
const successes = (completedByOutcome.get("ok") ?? []).map((op) => ({ from: op.to, f: op.f })).sort((a, b) => a.from - b.from);
const successesWithoutReads = successes.filter((op) => op.f !== "read" && op.f !== "get");

// Returns the operations per second, in equal steps of the visible time.
function throughput(ops = successes) {
  const step = (view.to - view.from) / THROUGHPUT_STEPS;
  const before = (i) => firstAt(ops, view.from + i * step);
  return Array.from({ length: THROUGHPUT_STEPS }, (_, i) => ((before(i + 1) - before(i)) * 1e9) / step);
}

// Draws the share of the reads paler, because a store that accepts no write may still answer them.
function drawThroughput(row) {
  const [most, width] = [Math.max(...throughput()), plotWidth() / THROUGHPUT_STEPS];
  for (const [ops, alpha] of [[successes, 0.3], [successesWithoutReads, 1]]) {
    for (const [i, rate] of throughput(ops).entries()) {
      const height = rate ? Math.max((rate / most) * (row.height - 7), 1) : 0;
      fill("ok", GUTTER + i * width, row.top + row.height - height, width - 1, height, alpha);
    }
  }
}

function throughputScale(row) {
  const most = Number(Math.max(...throughput()).toPrecision(2));
  return [[`${most}/s`, row.top + 7], ["0", row.top + row.height - 4]];
}

// ---- layout ----

function addSection(heading, rows, rowHeight, room = 300) {
  if (!rows.length) return;
  plot.headings.push({ heading, top: plot.height });
  plot.height += 18;
  const height = clamp(Math.floor(room / rows.length), 6, rowHeight);
  for (const row of rows) {
    row.itemAt ??= (_, x) => intervalAt(row.items, x);
    plot.rows.push(Object.assign(row, { top: plot.height, height }));
    plot.height += height;
  }
  plot.height += 4;
}

// Returns the plot's rows of operations, by client. With many clients, as when a workload renames a client after each
// timeout, they share rows.
function clientRows() {
  const clients = [...groupBy(ops, (op) => op.client)].sort((a, b) => byName(a[0], b[0]));
  const rowsOf = ([client, list]) => pack(list, 3).map((items, i) => ({ label: i ? "" : `client ${client}`, items }));
  const rows = clients.length <= 24 ? clients.flatMap(rowsOf) : pack(ops, 24).map((items) => ({ label: "", items }));
  for (const row of rows) {
    Object.assign(row, { draw: drawClient, byOutcome: groupBy(row.items, (op) => op.outcome) });
    for (const op of row.items) op.row = row;
  }
  return rows;
}

function layOut() {
  const kinds = [...groupBy(faults, (fault) => fault.kind)].sort((a, b) => byName(a[1][0].color + a[0], b[1][0].color + b[0]));
  const faultRows = kinds.flatMap(([kind, list]) => pack(list, 8).map((items, i) => ({ label: i ? "" : kind, items, draw: drawFaults })));
  const nodeRows = nodes.map(({ name, states }, node) => ({ label: name, node, items: states, draw: drawNode, itemAt: nodeItemAt }));
  const switchRows = [...groupBy(linesByKind.get("switch") ?? [], (line) => line.node)].map(([, items]) => ({
    label: lineOwner(items[0]),
    items,
    draw: (row) => drawTicks(items, "accent", row.top + 2, row.height - 4),
  }));
  plot.height = AXIS_BOTTOM;
  addSection("PROBABILITY OF THIS FAILURE", whyRows(), 110);
  addSection("FAULTS", faultRows, 17, Infinity);
  addSection("NODES", nodeRows.sort((a, b) => !b.node - !a.node || byName(a.label, b.label)), 20, 420);
  addSection("CONTEXT SWITCHES", switchRows, 16);
  addSection("OPERATIONS", clientRows(), 18, 220);
  if (completed.length) addSection("LATENCY", [{ label: "", latency: true, draw: drawLatencies, itemAt: latencyItemAt }], 124);
  const throughputRow = { label: "", draw: drawThroughput, itemAt: () => null, scale: throughputScale };
  const hasReads = successesWithoutReads.length < successes.length;
  if (successes.length) addSection(`SUCCESSFUL OPERATIONS${hasReads ? " (READS ARE PALE)" : ""}`, [throughputRow], 50);
  plot.height += 4;
}

// ---- the whole picture ----

function drawAxis() {
  const least = ((view.to - view.from) / plotWidth()) * 96;
  const power = 10 ** Math.max(Math.floor(Math.log10(least)), 0);
  const step = [1, 2, 5, 10].map((k) => k * power).find((s) => s >= least);
  const digits = clamp(9 - Math.floor(Math.log10(step) + 1e-9), 0, 9);
  for (let k = Math.max(Math.ceil(view.from / step), 0); k * step <= view.to; k++) {
    const x = Math.round(xOf(k * step));
    fill("grid", x, AXIS_BOTTOM - 14, 1, plot.height);
    write("dim", `${((k * step) / 1e9).toFixed(digits)}s`, x + 4, AXIS_BOTTOM - 9);
  }
}

// Tints the plot's background during faults. A fault that lasts for most of the run would tint everything, so it gets
// no band.
function drawBands() {
  const banded = faults.filter((fault) => !fault.idle && isVisible(fault) && fault.to - fault.from <= 0.8 * END);
  const band = (fault) => [extent(fault, 1)[0], AXIS_BOTTOM, extent(fault, 1)[1], plot.height];
  pen.globalAlpha = 0.1;
  for (const [name, list] of groupBy(banded, (fault) => fault.color)) {
    pen.beginPath(); // one path, so that overlapping bands do not add up
    for (const fault of list) pen.rect(...band(fault));
    pen.fillStyle = color(name);
    pen.fill();
  }
  pen.globalAlpha = 1;
  // A pale band of one pixel cannot be seen.
  const brief = banded.filter(isBrief);
  if (brief.length <= BRIEF_LINES_MAX) for (const fault of brief) fill(fault.color, xOf(fault.from), AXIS_BOTTOM, 1, plot.height, 0.7);
  if (view.selected?.type === "fault" && isVisible(view.selected)) fill(view.selected.color, ...band(view.selected), 0.18);
}

function drawOverview() {
  const { top, height } = OVERVIEW;
  const x = (time) => GUTTER + (clamp(time, 0, END) / END) * plotWidth();
  fill("grid", GUTTER, top, plotWidth(), height);
  for (const fault of faults) {
    if (!fault.idle) fill(fault.color, x(fault.from), top + 4, Math.max(x(fault.to) - x(fault.from), 1), height - 8, 0.45);
  }
  if (FAILED) fill("bad", x(run.failure) - 1, top, 2, height);
  outline("accent", x(view.from), top, Math.max(x(view.to) - x(view.from), 2), height, 1.5);
  write("dim", `${formatDuration(Math.min(view.to - view.from, END))} shown`, GUTTER - 8, top + height / 2, Infinity, "right");
}

function drawMarkers() {
  const line = (name, time, width, alpha) => fill(name, xOf(time) - width / 2, AXIS_BOTTOM, width, plot.height, alpha);
  if (view.cursor !== null) line("accent", view.cursor, 1.5, 1);
  if (FAILED && run.failure >= view.from && run.failure <= view.to) {
    const label = run.violation?.at_ns === run.failure ? "violation" : "failure";
    const x = clamp(xOf(run.failure) - 28, GUTTER, plot.width - 58);
    line("bad", run.failure, 1.5, 1);
    fill("bad", x, AXIS_BOTTOM + 1, 56, 15);
    write("panel", label, x + 28, AXIS_BOTTOM + 8.5, Infinity, "center");
  }
  if (view.hover !== null) line("text", view.hover, 1, 0.5);
  if (view.brush) fill("accent", xOf(view.brush[0]), AXIS_BOTTOM, xOf(view.brush[1]) - xOf(view.brush[0]), plot.height, 0.15);
}

function drawLabels() {
  for (const row of plot.rows) {
    if (row.height > 10) write("text", row.label, GUTTER - 8, row.top + row.height / 2, GUTTER - 14, "right");
    for (const [text, y] of row.scale?.(row) ?? []) write("dim", text, GUTTER - 8, y, Infinity, "right");
    const every = highDecade - lowDecade > 8 ? 2 : 1;
    for (let decade = lowDecade; row.latency && decade <= highDecade; decade += every) {
      write("dim", formatDuration(10 ** decade), GUTTER - 8, latencyY(row, decade), Infinity, "right");
    }
  }
  pen.font = "600 10px system-ui, sans-serif";
  for (const { heading, top } of plot.headings) {
    fill("line", 0, top, plot.width, 1);
    write("dim", heading, 10, top + 11);
  }
}

function drawPlot() {
  const scale = window.devicePixelRatio;
  plot.width = Math.max(canvas.clientWidth, GUTTER + MARGIN + 50);
  canvas.style.height = `${plot.height}px`;
  canvas.width = Math.round(plot.width * scale);
  canvas.height = Math.round(plot.height * scale);
  pen.scale(scale, scale);
  pen.font = FONT;
  pen.textBaseline = "middle";
  drawOverview();
  pen.save();
  pen.beginPath();
  pen.rect(GUTTER, OVERVIEW.top + OVERVIEW.height + 2, plot.width - GUTTER, plot.height);
  pen.clip();
  drawAxis();
  drawBands();
  for (const row of plot.rows) row.draw(row);
  drawMarkers();
  drawViolation();
  pen.restore();
  drawLabels();
}

function itemAt(x, y) {
  if (x < GUTTER) return null;
  const badge = nearest(badges(), (b) => Math.hypot(b.x - x, b.y - y), BADGE);
  const row = plot.rows.find((r) => y >= r.top && y < r.top + r.height);
  return badge?.op ?? row?.itemAt(row, x, y) ?? null;
}
