// The log: output, events and operations of all nodes. Only the rows on the screen are in the document.

const ROW_HEIGHT = 20;
const KIND_NAMES = { output: "output", fault: "faults", event: "events", operation: "operations", switch: "switches", process: "processes", connection: "connections" };

const log = {
  kinds: new Set(["failure", "output", "fault", "event", "switch"]),
  pattern: null,
  inView: false,
  matching: [], // the lines that pass the filters
  shown: [], // those of them that are in the time range, if the list is limited to it
};

// Operations would drown what the nodes print, so they are listed at first only if that is little.
if ((linesByKind.get("output")?.length ?? 0) < 10) log.kinds.add("operation");

// Returns the pattern for the search box's text. Text between slashes is a regular expression, if it is a valid one.
function searchPattern(text) {
  const literal = new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"), "i");
  try {
    return /^\/.+\/$/.test(text) ? new RegExp(text.slice(1, -1), "i") : literal;
  } catch {
    return literal;
  }
}

function filterLog() {
  const node = $("node").value === "" ? null : Number($("node").value);
  const search = $("search").value;
  log.pattern = search ? searchPattern(search) : null;
  // Lines about the whole run, such as faults, stay when one node is chosen.
  log.matching = lines.filter(
    (line) => log.kinds.has(line.kind) && (node === null || line.node === node || line.node < 0) && (!log.pattern || log.pattern.test(lineText(line))),
  );
  plot.matches = groupBy(log.matching.filter((line) => log.pattern || line.kind === "output"), (line) => line.node);
  limitLog();
  scrollLogTo(view.cursor ?? (FAILED ? run.failure : 0));
}

function limitLog() {
  const all = log.matching;
  log.shown = log.inView ? all.slice(firstAt(all, view.from), firstAt(all, view.to + 1)) : all;
  $("count").textContent = count(log.shown.length, "line");
  $("rows").style.height = `${log.shown.length * ROW_HEIGHT}px`;
}

function scrollLogTo(time) {
  let index = firstAt(log.shown, time);
  for (let i = index; log.shown[i]?.from === time; i++) if (log.shown[i] === view.selected) index = i;
  $("log").scrollTop = (index + 0.5) * ROW_HEIGHT - $("log").clientHeight / 2;
  drawLog();
}

function highlighted(text) {
  const match = log.pattern?.exec(text);
  if (!match) return element("span", "text", text);
  const span = element("span", "text", text.slice(0, match.index));
  span.append(element("mark", "", match[0]), printable(text.slice(match.index + match[0].length)));
  return span;
}

function rowOf(line, index) {
  const selected = view.selected !== null && (line === view.selected || line.op === view.selected);
  const row = element("div", `row ${line.kind}${selected ? " selected" : ""}`);
  const fault = line.kind === "fault" && faultsById.get(line.text.split(/[ :]/)[1])?.[0];
  if (fault) row.style.setProperty("--color", `var(--${fault.color})`);
  row.style.top = `${index * ROW_HEIGHT}px`;
  row.dataset.index = index;
  row.append(element("span", "time", formatTime(line.from)), element("span", "who", lineOwner(line)), highlighted(lineText(line)));
  return row;
}

function drawLog() {
  const first = Math.max(Math.floor($("log").scrollTop / ROW_HEIGHT) - 10, 0);
  const last = first + Math.ceil($("log").clientHeight / ROW_HEIGHT) + 20;
  $("rows").replaceChildren(...log.shown.slice(first, last).map((line, i) => rowOf(line, first + i)));
}

function lineOfEvent(event) {
  return log.shown[event.target.closest(".row")?.dataset.index];
}
