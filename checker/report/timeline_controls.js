// The second part of the timeline's script, after timeline.js: navigation, the panels and the event handlers.

// ---- Navigation ----

function fit(from = axisStart(), to = axisEnd()) {
  const span = Math.max(to - from, view.realTime ? 1 : 4);
  view.left = from - span * 0.03;
  view.scale = (canvas.clientWidth - GUTTER - 20) / (span * 1.06);
  draw();
}

function fitCore() {
  const indices = coreIndices().filter((index) => rowOf[index] !== undefined);
  if (ranks || !indices.length) {
    fit();
    return;
  }
  let from = Infinity;
  let to = -Infinity;
  let firstRow = Infinity;
  for (const index of indices) {
    from = Math.min(from, startOf(ops[index]));
    to = Math.max(to, endOf(ops[index]));
    firstRow = Math.min(firstRow, rowOf[index]);
  }
  view.scroll = Math.max(0, Math.min(firstRow * rowHeight - 40, rows.length * rowHeight + 40 - canvas.clientHeight));
  fit(from, to);
}

// The axis value at x stays in place.
function zoom(factor, x = GUTTER + (canvas.clientWidth - GUTTER) / 2) {
  const anchor = view.left + (x - GUTTER) / view.scale;
  const minScale = (canvas.clientWidth - GUTTER) / ((axisEnd() - axisStart() + 4) * 2);
  view.scale = Math.max(minScale, Math.min(view.scale * factor, view.realTime ? 1000 : 400));
  view.left = anchor - (x - GUTTER) / view.scale;
  draw();
}

function pan(right, down) {
  view.left += right / view.scale;
  view.scroll += down;
  draw();
}

function setKey(key) {
  view.key = key;
  byId("key").value = key;
}

function setOnlyCore(onlyCore) {
  view.onlyCore = onlyCore;
  byId("only").checked = onlyCore;
}

function goToOperation(index) {
  if (rowOf[index] === undefined) {
    setOnlyCore(false);
    setKey(NONE);
    markParts();
    layOutRows();
  }
  const middle = (startOf(ops[index]) + endOf(ops[index])) / 2;
  view.selected = index;
  view.scroll = rowOf[index] * rowHeight - canvas.clientHeight / 3;
  view.left = middle - (canvas.clientWidth - GUTTER) / 2 / view.scale;
  draw();
}

// Shows the failing operations. If they would be hard to see among the others, the others are hidden.
function showCore() {
  let from = Infinity;
  let to = -Infinity;
  for (const index of coreIndices()) {
    const op = ops[index];
    from = Math.min(from, op.call);
    to = Math.max(to, op.ret < 0 ? DATA.pmax : op.ret);
  }
  setOnlyCore(to - from > 200 || (DATA.cycles.length > 0 && ops.length > 40));
  byId("real-time").disabled = !DATA.timed || view.onlyCore;
  layOutRows();
  fitCore();
}

// `kind` is "part" or "cycle".
function highlightFinding(kind, index) {
  for (const element of document.querySelectorAll(`.finding[data-${kind}]`)) {
    element.classList.toggle("selected", Number(element.dataset[kind]) === index);
  }
}

function selectPart(index) {
  const { key } = DATA.parts[index];
  view.part = index;
  if (key >= 0 && DATA.keys.length > 1) setKey(key);
  markParts();
  showCore();
  updateList();
  highlightFinding("part", index);
}

function selectCycle(index) {
  highlightFinding("cycle", index);
  showGraph(DATA.cycles[index]);
  marks.clear();
  markCycle(DATA.cycles[index]);
  showCore();
}

// ---- The tooltip ----

// The index of the operation under the pointer, or NONE.
function operationAt(event) {
  const bounds = canvas.getBoundingClientRect();
  const x = event.clientX - bounds.left;
  const y = event.clientY - bounds.top;
  for (let index = hitBoxes.length - 1; index >= 0; index--) {
    const box = hitBoxes[index];
    if (x >= box.x - 2 && x <= box.x + box.width + 2 && y >= box.y && y <= box.y + rowHeight) return box.index;
  }
  return NONE;
}

const STATUS_TEXT = {
  [OK]: "ok",
  [UNKNOWN]: "unknown: may take effect at any later time",
  [FAILED]: "failed: did not take effect",
};
const monospace = (text) => `<span class="monospace">${escapeHtml(text)}</span>`;
const dim = (text) => `<span class="dim">${escapeHtml(text)}</span>`;
const describe = (op) => `${DATA.procs[op.process]}: ${op.label}`;

function tooltipHtml(index) {
  const op = ops[index];
  const mark = marks.get(index);
  let details = STATUS_TEXT[op.status];
  if (op.ret < 0 && op.status === UNKNOWN) details += ", never returned";
  details += ` · line ${op.lines}`;
  if (DATA.timed) {
    details += ` · ${formatTime(op.callTime)}`;
    if (op.ret >= 0 && op.retTime !== null) details += ` – ${formatTime(op.retTime)}`;
  }
  const lines = [monospace(describe(op)), dim(details)];
  if (mark?.number) {
    lines.push(`takes effect as number ${mark.number} of the ${mark.partial ? "longest partial " : ""}linearization`);
    if (mark.state !== undefined) lines.push(`state then: ${monospace(mark.state)}`);
  } else if (mark?.core) {
    lines.push("part of the violation");
  } else if (DATA.parts.some((part) => part.partial && (part.key === op.key || part.key < 0))) {
    lines.push(dim("not in the longest partial linearization"));
  }
  return lines.join("<br>");
}

function hideTooltip() {
  byId("tip").style.display = "none";
}

function showTooltip(index, event) {
  const tip = byId("tip");
  tip.innerHTML = tooltipHtml(index);
  tip.style.display = "block";
  tip.style.left = `${Math.min(event.clientX + 14, window.innerWidth - tip.offsetWidth - 8)}px`;
  tip.style.top = `${Math.min(event.clientY + 16, window.innerHeight - tip.offsetHeight - 8)}px`;
}

// ---- The list of operations ----

const LIST_LIMIT = 2000;

function listItemHtml(index) {
  const mark = marks.get(index);
  const number = (mark?.number ? `${mark.number}. ` : "").padStart(7);
  const state = mark?.state !== undefined ? `   → ${mark.state}` : "";
  return `<div data-op="${index}">${escapeHtml(number + describe(ops[index]) + state)}</div>`;
}

// Lists the linearization. If there is none, or during a search, lists the visible operations that match.
function updateList() {
  const list = byId("list");
  if (list.style.display !== "block") return;
  const query = byId("search").value;
  const numberOf = (index) => marks.get(index).number;
  let indices = [...marks.keys()].filter(numberOf).sort((a, b) => numberOf(a) - numberOf(b));
  if (!indices.length || query) {
    indices = [...ops.keys()].filter((index) => rowOf[index] !== undefined && ops[index].label.includes(query));
  }
  const more = indices.length > LIST_LIMIT ? `<i>${indices.length - LIST_LIMIT} more</i>` : "";
  list.innerHTML = indices.slice(0, LIST_LIMIT).map(listItemHtml).join("") + more;
}

// ---- A cycle of transactions as a graph ----

const EDGE_COLORS = { ww: "--ok-border", wr: "--good", rw: "--bad", process: "--accent", realtime: "--dim" };
const GRAPH_NODE_LIMIT = 40;

function arrowheadSvg([kind, color]) {
  return `<marker id="arrow-${kind}" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="8" markerHeight="8" ` +
    `orient="auto"><path d="M0 0L8 4L0 8z" style="fill: var(${color})"/></marker>`;
}

// The two edges of a cycle of two nodes are curved, so that they do not overlap.
function edgeSvg(edge, from, to, curved) {
  const dx = to.x - from.x;
  const dy = to.y - from.y;
  const length = Math.hypot(dx, dy) || 1;
  const sideways = (point, distance) => (
    { x: point.x - (dy / length) * distance, y: point.y + (dx / length) * distance }
  );
  const control = sideways({ x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 }, curved ? 34 : 0);
  const rimOf = (node) => {
    const share = 24 / Math.hypot(control.x - node.x, control.y - node.y);
    return `${node.x + (control.x - node.x) * share} ${node.y + (control.y - node.y) * share}`;
  };
  const label = sideways(control, curved ? 34 : 14);
  const color = `var(${EDGE_COLORS[edge.kind]})`;
  return `<path d="M${rimOf(from)}Q${control.x} ${control.y} ${rimOf(to)}" fill="none" style="stroke: ${color}" ` +
    `stroke-width="2" marker-end="url(#arrow-${edge.kind})"/>` +
    `<text x="${label.x}" y="${label.y + 4}" text-anchor="middle" style="fill: ${color}">` +
    `${escapeHtml(edge.key ? `${edge.kind} ${edge.key}` : edge.kind)}</text>`;
}

function nodeSvg(index, name, { x, y }) {
  return `<g class="node" data-op="${index}"><circle cx="${x}" cy="${y}" r="21" stroke-width="1.5"/>` +
    `<text x="${x}" y="${y + 4}" text-anchor="middle">${escapeHtml(name)}</text></g>`;
}

function cycleSvg(cycle) {
  const nodes = cycle.nodes.slice(0, GRAPH_NODE_LIMIT);
  const count = nodes.length;
  const radius = Math.max(90, count * 26);
  const width = Math.max(620, 2 * radius + 360);
  const height = 2 * radius + 90;
  const centers = nodes.map((_, step) => {
    const angle = -Math.PI / 2 + (2 * Math.PI * step) / count;
    return { x: width / 2 + radius * Math.cos(angle) * 1.25, y: height / 2 + radius * Math.sin(angle) };
  });
  return [
    `<svg width="${width}" height="${height}">`,
    `<defs>${Object.entries(EDGE_COLORS).map(arrowheadSvg).join("")}</defs>`,
    ...centers.map((center, step) => edgeSvg(cycle.edges[step], center, centers[(step + 1) % count], count === 2)),
    ...centers.map((center, step) => nodeSvg(nodes[step], cycle.names[step], center)),
    "</svg>",
  ].join("");
}

function showGraph(cycle) {
  const graph = byId("graph");
  graph.style.display = cycle.edges.length ? "block" : "none";
  if (!cycle.edges.length) return;
  graph.innerHTML = cycleSvg(cycle);
  for (const node of graph.querySelectorAll(".node")) {
    const index = Number(node.dataset.op);
    node.onmousemove = (event) => showTooltip(index, event);
    node.onmouseleave = hideTooltip;
    node.onclick = () => goToOperation(index);
  }
}

// ---- The header ----

function partHtml(part, index) {
  const reason = part.reason ? `: ${part.reason}` : "";
  return `<div class="finding ${part.cls}" data-part="${index}">` +
    `<b>${escapeHtml(part.name)}</b> ${escapeHtml(part.verdict + reason)}</div>`;
}

function cycleHtml(cycle, index) {
  const items = cycle.forced.map((text) => `<li>${escapeHtml(text)}</li>`).join("");
  const forced = items ? `<br>because these orders of writes are forced:<ol>${items}</ol>` : "";
  return `<div class="finding" data-cycle="${index}">` +
    `<b>${escapeHtml(cycle.name)}</b> ${escapeHtml(cycle.text)}${forced}</div>`;
}

function fillHeader() {
  const verdict = `<span class="${DATA.pass ? "pass" : "fail"}">${escapeHtml(DATA.verdict)}</span>`;
  const keyOptions = DATA.keys.map((name, index) => `<option value="${index}">${escapeHtml(name)}</option>`);
  byId("title").innerHTML = `${escapeHtml(DATA.title)}: ${verdict}`;
  byId("about").textContent = DATA.about.trim().replace(/ {2,}/g, " ").replace(/\n/g, " · ");
  byId("why").innerHTML = [...DATA.parts.slice(0, 60).map(partHtml), ...DATA.cycles.map(cycleHtml)].join("");
  byId("key").innerHTML = `<option value="${NONE}">all</option>${keyOptions.join("")}`;
  byId("real-time").disabled = !DATA.timed;
}

// ---- Event handlers ----

function clearHover() {
  view.hovered = NONE;
  hideTooltip();
  draw();
}

function bindMouse() {
  let drag = null;
  canvas.onmousedown = (event) => {
    drag = { x: event.clientX, y: event.clientY, left: view.left, scroll: view.scroll, moved: false };
    canvas.classList.add("dragging");
  };
  window.onmouseup = (event) => {
    if (drag && !drag.moved && event.target === canvas) {
      view.selected = operationAt(event);
      draw();
    }
    drag = null;
    canvas.classList.remove("dragging");
  };
  canvas.onmousemove = (event) => {
    if (drag) {
      const dx = event.clientX - drag.x;
      const dy = event.clientY - drag.y;
      if (Math.abs(dx) + Math.abs(dy) > 3) drag.moved = true;
      view.left = drag.left - dx / view.scale;
      view.scroll = drag.scroll - dy;
      clearHover();
      return;
    }
    const index = operationAt(event);
    if (index !== view.hovered) {
      view.hovered = index;
      draw();
    }
    if (index === NONE) hideTooltip();
    else showTooltip(index, event);
  };
  canvas.onmouseleave = clearHover;
  canvas.onwheel = (event) => {
    event.preventDefault();
    if (event.shiftKey) pan(0, event.deltaY);
    else zoom(Math.exp(-event.deltaY * 0.0015), event.clientX - canvas.getBoundingClientRect().left);
  };
}

function bindKeyboard() {
  const actions = {
    "+": () => zoom(ZOOM_STEP),
    "=": () => zoom(ZOOM_STEP),
    "-": () => zoom(1 / ZOOM_STEP),
    0: () => fit(),
    v: () => byId("only").click(),
    ArrowLeft: () => pan(-SCROLL_STEP, 0),
    ArrowRight: () => pan(SCROLL_STEP, 0),
    ArrowUp: () => pan(0, -SCROLL_STEP),
    ArrowDown: () => pan(0, SCROLL_STEP),
  };
  window.onkeydown = (event) => {
    if (!["INPUT", "SELECT"].includes(event.target.tagName)) actions[event.key]?.();
  };
}

function bindToolbar() {
  byId("key").onchange = (event) => {
    view.key = Number(event.target.value);
    view.part = NONE;
    markParts();
    layOutRows();
    fit();
    updateList();
  };
  byId("zoom-in").onclick = () => zoom(ZOOM_STEP);
  byId("zoom-out").onclick = () => zoom(1 / ZOOM_STEP);
  byId("fit").onclick = () => fit();
  byId("core").onclick = fitCore;
  byId("only").onchange = (event) => {
    view.onlyCore = event.target.checked;
    layOutRows();
    byId("real-time").disabled = !DATA.timed || Boolean(ranks);
    fitCore();
  };
  byId("real-time").onchange = (event) => {
    view.realTime = event.target.checked;
    fit();
  };
  byId("linearization").onchange = draw;
  byId("toggle-list").onclick = () => {
    const { style } = byId("list");
    style.display = style.display === "block" ? "none" : "block";
    updateList();
    setTimeout(draw);
  };
  byId("search").oninput = () => {
    draw();
    updateList();
  };
}

function bindPanels() {
  byId("why").onclick = (event) => {
    const finding = event.target.closest(".finding");
    if (!finding) return;
    if (finding.dataset.part !== undefined) selectPart(Number(finding.dataset.part));
    else selectCycle(Number(finding.dataset.cycle));
  };
  byId("list").onclick = (event) => {
    const item = event.target.closest("[data-op]");
    if (item) goToOperation(Number(item.dataset.op));
  };
}

// ---- Start ----

function showFirstFinding() {
  const failing = DATA.parts.findIndex((part) => part.cls !== "ok");
  if (DATA.cycles.length) selectCycle(0);
  else if (failing >= 0) selectPart(failing);
  else fit();
}

fillHeader();
bindMouse();
bindKeyboard();
bindToolbar();
bindPanels();
markParts();
layOutRows();
window.onresize = draw;
requestAnimationFrame(showFirstFinding);

// For scripts that drive the page, such as the browser test.
window.simrun = {
  D: DATA,
  zoom,
  fit,
  draw,
  pick: selectPart,
  ring: selectCycle,
  go: goToOperation,
  info: tooltipHtml,
  at: operationAt,
  get state() {
    return {
      key: view.key,
      part: view.part,
      only: view.onlyCore,
      x0: view.left,
      k: view.scale,
      y0: view.scroll,
      hover: view.hovered,
      sel: view.selected,
      rows: rows.length,
      hits: hitBoxes.length,
      marks: marks.size,
    };
  },
};
