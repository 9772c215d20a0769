// The header, the side panel, and what the pointer and the keys do.

const PADDING = 0.01 * END; // so that the first and the last event are not on the edge
const SHORTEST = Math.max(1000, END * 1e-12);
let frame = 0;

function redraw() {
  frame ||= requestAnimationFrame(() => {
    frame = 0;
    drawPlot();
  });
}

function showRange(from, to) {
  const span = clamp(to - from, SHORTEST, END + 2 * PADDING);
  view.from = clamp((from + to - span) / 2, -PADDING, END + PADDING - span);
  view.to = view.from + span;
  if (log.inView) {
    limitLog();
    drawLog();
  }
  redraw();
}

const showWhole = () => showRange(-PADDING, END + PADDING);
const pan = (time) => showRange(view.from + time, view.to + time);
const centre = (time) => pan(time - (view.from + view.to) / 2);

function zoom(factor, around) {
  const visible = view.cursor !== null && view.cursor >= view.from && view.cursor <= view.to;
  around ??= visible ? view.cursor : (view.from + view.to) / 2;
  factor = Math.max(factor, SHORTEST / (view.to - view.from));
  showRange(around - (around - view.from) * factor, around + (view.to - around) * factor);
}

function showAround(from, to) {
  const room = to > from ? (to - from) * 0.3 : END / 100;
  showRange(from - room, to + room);
}

function showFailure() {
  showAround(violation.length ? violation[0].from : run.failure - END / 20, run.failure);
  select(null, null);
  scrollLogTo(run.failure);
}

function select(item, time) {
  view.selected = item;
  view.cursor = time;
  $("selection").hidden = !item;
  $("selection-text").textContent = item ? describe(item) : "";
  drawLog();
  redraw();
}

// ---- the plot ----

function pointOf(event) {
  const box = canvas.getBoundingClientRect();
  return [event.clientX - box.left, event.clientY - box.top];
}

function showTip(event) {
  const item = itemAt(...pointOf(event));
  const tip = $("tip");
  tip.hidden = !item;
  if (!item) return;
  tip.textContent = describe(item).slice(0, 1000);
  tip.style.left = tip.style.top = "0";
  const below = event.clientY + 18 + tip.offsetHeight < innerHeight;
  tip.style.left = `${Math.max(Math.min(event.clientX + 12, innerWidth - tip.offsetWidth - 20), 0)}px`;
  tip.style.top = `${below ? event.clientY + 18 : event.clientY - tip.offsetHeight - 10}px`;
}

function clickPlot(x, y) {
  const item = itemAt(x, y);
  const time = item && item.type !== "state" ? item.from : clamp(timeOf(x), 0, END);
  select(item, time);
  scrollLogTo(time);
}

function bindPlot() {
  let drag = null;
  const centreOnOverview = (x) => centre(((x - GUTTER) / plotWidth()) * END);
  canvas.addEventListener("pointerdown", (event) => {
    const [x, y] = pointOf(event);
    if (event.button || x < GUTTER) return;
    const overview = y < OVERVIEW.top + OVERVIEW.height + 2;
    drag = { x, time: timeOf(x), moved: false, overview, brush: !overview && (event.shiftKey || y < AXIS_BOTTOM) };
    canvas.setPointerCapture(event.pointerId);
    if (overview) centreOnOverview(x);
  });
  canvas.addEventListener("pointermove", (event) => {
    const [x] = pointOf(event);
    if (!drag) return showTip(event);
    drag.moved ||= Math.abs(x - drag.x) > 3;
    if (!drag.moved) return;
    $("tip").hidden = true;
    if (drag.overview) centreOnOverview(x);
    else if (drag.brush) view.brush = [drag.time, timeOf(x)].sort((a, b) => a - b);
    else pan(drag.time - timeOf(x));
    redraw();
  });
  canvas.addEventListener("pointerup", (event) => {
    if (view.brush) showRange(...view.brush);
    else if (drag && !drag.moved && !drag.overview) clickPlot(...pointOf(event));
  });
  canvas.addEventListener("lostpointercapture", () => {
    drag = view.brush = null;
    redraw();
  });
  canvas.addEventListener("pointerleave", () => ($("tip").hidden = true));
  canvas.addEventListener("dblclick", (event) => {
    const item = itemAt(...pointOf(event));
    if (item) showAround(item.from, item.to ?? item.from);
  });
  // Over the names of the rows, the wheel scrolls the page.
  const onWheel = (event) => {
    const [x] = pointOf(event);
    const pixels = event.deltaMode ? 30 : 1;
    if (x < GUTTER) return;
    event.preventDefault();
    $("tip").hidden = true;
    if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) pan(timeOf(x + event.deltaX * pixels) - timeOf(x));
    else zoom(Math.exp(event.deltaY * pixels * 0.003), timeOf(x));
  };
  canvas.addEventListener("wheel", onWheel, { passive: false });
}

function bindKeys() {
  const step = () => (view.to - view.from) / 5;
  const actions = {
    0: showWhole,
    f: showFailure,
    "+": () => zoom(0.5),
    "=": () => zoom(0.5),
    "-": () => zoom(2),
    ArrowLeft: () => pan(-step()),
    ArrowRight: () => pan(step()),
    Escape: () => select(null, null),
    "/": () => $("search").focus(),
  };
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input, select") || !actions[event.key]) return;
    event.preventDefault();
    actions[event.key]();
  });
  $("whole").onclick = showWhole;
  $("to-failure").onclick = showFailure;
  $("zoom-in").onclick = actions["+"];
  $("zoom-out").onclick = actions["-"];
}

// ---- the log ----

function bindToggle(button, pressed, change) {
  button.setAttribute("aria-pressed", pressed);
  button.onclick = () => {
    button.setAttribute("aria-pressed", (pressed = !pressed));
    change(pressed);
    refilter();
  };
}

function refilter() {
  filterLog();
  redraw();
}

function bindLog() {
  for (const [kind, name] of Object.entries(KIND_NAMES).filter(([k]) => linesByKind.has(k))) {
    const button = element("button", "", name);
    button.id = `kind-${kind}`;
    button.title = count(linesByKind.get(kind).length, "line");
    bindToggle(button, log.kinds.has(kind), (on) => (on ? log.kinds.add(kind) : log.kinds.delete(kind)));
    $("kinds").append(button);
  }
  bindToggle($("in-view"), false, (on) => (log.inView = on));
  for (const row of plot.rows.filter((r) => "node" in r)) $("node").append(new Option(printable(row.label), row.node));
  $("node").onchange = $("search").oninput = refilter;
  $("log").onscroll = drawLog;
  $("log").onclick = (event) => {
    const line = lineOfEvent(event);
    if (!line || !getSelection().isCollapsed) return; // the user is selecting text
    select(line.op ?? line, line.from);
    if (line.from < view.from || line.from > view.to) centre(line.from);
  };
  $("log").onpointerover = $("log").onpointerleave = (event) => {
    view.hover = lineOfEvent(event)?.from ?? null;
    redraw();
  };
}

// ---- texts ----

function swatch(name) {
  const square = element("span", "swatch");
  square.style.background = `var(--${name})`;
  return square;
}

function addItem(section, item, symbol, text) {
  const button = element("button", "item");
  button.append(symbol, element("span", "", text));
  button.onclick = () => {
    showAround(item.from, item.to);
    select(item, item.from);
    scrollLogTo(item.from);
  };
  $(section).append(button);
  $(section).hidden = false;
}

// Returns the sentences that explain the run: its causes, and then its faults. More than three faults explain nothing,
// and are left to the plot.
function explanation() {
  const causes = [run.causes].flat().flatMap((cause) => cause?.sentences ?? []).map(String);
  const injected = run.sentences.filter(([, , hadEffect]) => hadEffect).map(([, sentence]) => sentence);
  return FAILED && injected.length && injected.length <= 3 ? [...causes, injected.join("; ")] : causes;
}

function fillHeader() {
  const program = (run.argv ?? []).map((word) => (typeof word === "string" ? word : "…")).join(" ");
  const facts = [`seed ${run.seed}`, program.slice(0, 80), `${formatDuration(run.end)} virtual`, count(faultsById.size, "fault")];
  if (ops.length) facts.push(count(ops.length + run.opsOmitted, "operation"));
  if (run.determinism_hash) facts.push(`hash ${run.determinism_hash}`);
  document.title = printable(`simrun: ${run.class || run.verdict || "run"}, seed ${run.seed}`);
  $("verdict").textContent = printable(run.verdict ?? "no result");
  if (["pass", "fail"].includes(run.verdict)) $("verdict").className = run.verdict;
  const message = [run.class, run.message].filter(Boolean).join(": ");
  const heading = (example && run.example) || run.heading || message;
  $("message").textContent = printable(heading);
  $("reason").textContent = printable(example ? (example.reason ?? "") : heading.includes(run.message ?? "") ? "" : message);
  $("reason").hidden = !$("reason").textContent;
  const [headline, ...sentences] = explanation();
  $("headline").textContent = printable(headline ?? "");
  $("headline").hidden = !headline;
  $("cause").textContent = sentences.map((sentence) => printable(sentence)).join("\n");
  $("cause").hidden = !sentences.length;
  $("command").textContent = printable(`simrun replay ${run.path}`);
  $("facts").textContent = printable(facts.filter(Boolean).join(" · "));
  $("to-failure").hidden = !FAILED;

  const omitted = [run.linesOmitted && count(run.linesOmitted, "line"), run.opsOmitted && count(run.opsOmitted, "operation")].filter(Boolean);
  const notes = [
    run.violation && run.violation.message !== run.message && `Also: ${run.example ? `the history is not linearizable: ${run.example}` : run.violation.message}`,
    omitted.length && `This page omits ${omitted.join(" and ")} far from the failure. The run directory has them.`,
    !run.hasTrace && `The run has no trace, so faults and node states are missing. Add them with: simrun replay -trace events ${run.path}; simrun export -html ${run.path}`,
  ];
  for (const note of notes.filter(Boolean)) $("notes").append(element("p", "", note));
}

function fillLegend() {
  const states = new Set(nodes.flatMap((node) => node.states.map((span) => span.state)));
  const outcomes = new Set(ops.map((op) => op.outcome));
  for (const name of ["up", "paused", "down", "exited", ...OUTCOMES].filter((n) => states.has(n) || outcomes.has(n))) {
    const entry = element("span", "");
    entry.append(swatch(name), name);
    $("legend").append(entry);
  }
  if (shapeOf.size > SHAPES.length) return;
  for (const [f, shape] of shapeOf) $("legend").append(element("span", "", `${SHAPES[shape]} ${f.slice(0, 20)}`));
}

function fillSide() {
  for (const op of violation) addItem("violation", op, element("span", "number", String(op.mark)), `client ${op.client}: ${opText(op)}`);
  for (const text of run.recent_faults ?? []) {
    const fault = faultsById.get(text.split(" ")[0])?.findLast((f) => f.from <= run.failure);
    if (fault) addItem("recent", fault, swatch(fault.color), text);
    else $("recent").append(element("p", "dim", text));
    $("recent").hidden = false;
  }
  const labelled = (label, list) => (list ?? []).map((text) => `${label}: ${text}`);
  const details = [...(run.details ?? []), ...labelled("warning", run.warnings), ...labelled("hint", run.hints)];
  $("details").hidden = !details.length;
  $("details-text").textContent = details.map(printable).join("\n");
  $("timeline").hidden = !run.hasTimeline;
}

layOut();
fillHeader();
fillLegend();
fillSide();
fillWhy();
fillSequence();
bindPlot();
bindKeys();
bindLog();
showWhole();
drawPlot();
refilter();
new ResizeObserver(() => {
  redraw();
  drawLog();
}).observe($("log"));
matchMedia("(prefers-color-scheme: dark)").onchange = () => {
  plot.colors = {};
  redraw();
};
