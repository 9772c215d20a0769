// The conversation as a sequence diagram: a lifeline for each node, and a row for each event.
// run.conversation has the objects of conversation.jsonl.

const notesOf = (e) => [e.note, e.kind === "missing" ? "sent only without faults" : e.difference].filter(Boolean).join("; ");
const talk = listOf(run.conversation).map((e) => ({ ...e, text: String(e.text ?? ""), note: notesOf(e) }));
const traffic = talk.filter((e) => e.to);
const sequence = { whole: !traffic.some((e) => e.excerpt), slopes: [] };

// A message is late if it takes TALK_LATE_NS, or a tenth of that and is in flight when a fault ends.
const faultEnds = talk.filter((e) => e.kind === "fault_end").map((e) => e.time_ns);
const spansFaultEnd = (e) => faultEnds.some((ns) => e.time_ns < ns && ns <= e.arrived_ns);
const isLate = (e) => Boolean(e.to) && e.arrived_ns - e.time_ns >= (spansFaultEnd(e) ? 1e6 : 1e7);

const nodesIn = (events) => [...new Set(events.flatMap((e) => (e.to ? [String(e.from), String(e.to)] : [])))];

// Returns the nodes' names in the order of their lifelines. The node with the most peers goes to the middle, so that
// few arrows cross a lifeline.
function lifelines(events) {
  const names = nodesIn(events);
  const peers = new Map(names.map((name) => [name, nodesIn(events.filter((e) => e.from === name || e.to === name)).length]));
  const hub = names.reduce((a, b) => (peers.get(b) > peers.get(a) ? b : a), names[0]);
  if (names.length > 2) names.splice(names.length >> 1, 0, ...names.splice(names.indexOf(hub), 1));
  return names;
}

function describeMessage({ event: e }) {
  const after = (what, ns) => ns >= 0 && `${what} ${formatDuration(ns - e.time_ns)} after it was sent`;
  const facts = [e.connection && `connection ${e.connection}`, e.bytes && count(e.bytes, "byte"), e.callers, e.source && `at ${e.source}`].filter(Boolean);
  return [`${formatTime(e.time_ns)} ${e.to ? `${e.from} to ${e.to}` : ""}`, e.text, facts.join(", "), after("arrived", e.arrived_ns), after("read", e.read_ns), e.note];
}

function arrowOf(e, percentOf) {
  const [from, to] = [percentOf(e.from), percentOf(e.to)];
  const arrow = element("div", `arrow ${from === to ? "self" : from < to ? "right" : "left"}`);
  arrow.style.marginLeft = `${from === to ? Math.min(from, 70) : Math.min(from, to)}%`;
  if (from !== to) arrow.style.width = `${Math.abs(to - from)}%`;
  if (e.connection) arrow.append(element("span", "dim", `#${e.connection}`));
  arrow.append(element("span", "label", from === to ? `within ${e.from}: ${e.text}` : e.text));
  if (e.note) arrow.append(element("span", "note", e.note));
  arrow.classList.toggle("lost", e.kind === "missing" || e.lost === true);
  arrow.classList.toggle("late", isLate(e));
  return arrow;
}

function stepOf(kind, time, ...content) {
  const [step, lanes] = [element("div", "step"), element("div", "lanes")];
  step.dataset.kind = kind;
  lanes.append(...content);
  step.append(element("span", "time", time), lanes);
  return step;
}

function eventStep(e, percentOf) {
  const failure = example ? run.example || example.reason : run.message;
  const waiter = e.program ? `${e.node} (${e.program})` : e.node;
  const text = e.kind === "failure" && failure ? failure : e.kind === "wait" ? `${waiter} ${e.text}` : e.text;
  const step = stepOf(e.kind, formatTime(e.time_ns), e.to ? arrowOf(e, percentOf) : element("div", "band", text));
  const fault = e.kind.startsWith("fault") && faults.find((f) => (e.kind === "fault" ? f.from : f.to) === e.time_ns);
  if (fault) step.style.setProperty("--stroke", `var(--${fault.color})`);
  step.title = printable(e.text);
  step.onclick = () => {
    select({ type: "message", event: e, from: e.time_ns }, e.time_ns);
    scrollLogTo(e.time_ns);
  };
  return step;
}

function svgElement(tag, attributes) {
  const e = document.createElementNS($("slopes").content.firstElementChild.namespaceURI, tag);
  for (const [name, value] of Object.entries(attributes)) e.setAttribute(name, value);
  return e;
}

// Returns the row in which a late message arrives, and adds a line that leads there from the row `sent`.
function arrivalStep({ e, sent }, percentOf) {
  const text = `arrives after ${formatDuration(e.arrived_ns - e.time_ns)}: ${e.text}`;
  const label = arrowOf({ ...e, text, note: "" }, percentOf);
  label.classList.replace("arrow", "arrival");
  const step = Object.assign(stepOf("arrival", formatTime(e.arrived_ns), label), { title: sent.title, onclick: sent.onclick });
  const line = svgElement("line", { class: "slope", x1: `${percentOf(e.from)}%`, x2: `${percentOf(e.to)}%` });
  sequence.slopes.push({ line, sent, step });
  return step;
}

// Positions the lines of late messages. Rows wrap, so their positions depend on the window. All are read before the
// first change, so that the browser lays the page out only once.
function placeSlopes() {
  const ends = sequence.slopes.map(({ sent, step }) => [sent.offsetTop + sent.offsetHeight - 4, step.offsetTop + 2]);
  sequence.slopes.forEach(({ line }, i) => {
    line.setAttribute("y1", ends[i][0]);
    line.setAttribute("y2", ends[i][1]);
  });
}

function stepsOf(events, marksGaps, percentOf) {
  const steps = [];
  const inFlight = [];
  const arriveUntil = (ns) => {
    while (inFlight[0]?.e.arrived_ns <= ns) steps.push(arrivalStep(inFlight.shift(), percentOf));
  };
  sequence.slopes = [];
  events.forEach((e, i) => {
    const isAppendix = e.kind === "wait" || e.kind === "missing";
    const skipped = i && marksGaps && !isAppendix && events[i - 1].kind !== "omitted" ? e.index - events[i - 1].index - 1 : 0;
    // The end of a fault precedes the arrivals that it releases.
    arriveUntil(isAppendix ? Infinity : e.time_ns - (e.kind === "fault_end" ? 1 : 0));
    if (skipped > 0) steps.push(stepOf("gap", `⋮ ${skipped} more`));
    steps.push(eventStep(e, percentOf));
    if (!isLate(e)) return;
    inFlight.push({ e, sent: steps.at(-1) });
    inFlight.sort((a, b) => a.e.arrived_ns - b.e.arrived_ns);
  });
  arriveUntil(Infinity);
  return steps;
}

function drawSequence() {
  const node = $("talk-node").value;
  const events = talk.filter((e) => (sequence.whole || e.excerpt) && (!node || !e.to || e.from === node || e.to === node));
  const names = lifelines(events);
  const percentOf = (name) => (100 * names.indexOf(name)) / Math.max(names.length - 1, 1);
  const placed = (className, name, text) => Object.assign(element("span", className, text), { style: `left: ${percentOf(name)}%` });
  const steps = stepsOf(events, !node, percentOf);
  const slopes = $("slopes").content.firstElementChild.cloneNode(true);
  slopes.append(...sequence.slopes.map(({ line }) => line));
  $("steps").style.minWidth = `${200 * names.length}px`;
  $("steps").style.maxWidth = `${300 + 750 * Math.max(names.length - 1, 1)}px`;
  $("steps").replaceChildren(
    stepOf("lifelines", "", ...names.map((name) => placed("lifeline", name)), slopes),
    stepOf("actors", "", ...names.map((name) => placed("actor", name, name))),
    ...steps,
  );
  placeSlopes();
  $("talk-count").textContent = `${events.filter((e) => e.to).length} of ${count(traffic.length, "event")}`;
}

function fillSequence() {
  if (!traffic.length) return;
  $("talk").hidden = false;
  $("talk-whole").hidden = sequence.whole;
  for (const name of nodesIn(talk).sort(byName)) $("talk-node").append(new Option(printable(name), name));
  $("talk-node").onchange = drawSequence;
  bindToggle($("talk-whole"), false, (on) => {
    sequence.whole = on;
    drawSequence();
  });
  drawSequence();
  new ResizeObserver(placeSlopes).observe($("steps"));
}
