// The data of a run, the state of the view, and their texts. All times are virtual nanoseconds.
//
// run_page.c supplies members of result.json, and:
//   nodes   [{name, states: [[from, to, state]]}]
//   faults  [{id, kind, group, spec, target, from, to, open, idle, effect}]
//   ops     [[id, from, duration, outcome, client, f, key, input, output]]
//   lines   [[number, time, kind, node or -1, text, bytes cut off]]
//   sentences  [[id of a fault, the fault in words, whether it is a fault that had an effect]]
//   why     the contents of why.json, or null
//   causes  the contents of cause.json, or null
//   conversation  objects of conversation.jsonl
// Guests choose these texts. They reach the document only as text nodes, through printable().
"use strict";

const $ = (id) => document.getElementById(id);
const run = JSON.parse($("data").textContent);
$("data").remove();

const OUTCOMES = ["ok", "fail", "info", "pending"];
const END = Math.max(run.end, 1000);
const FAILED = run.verdict !== "pass";

const view = {
  from: 0, // the visible range
  to: END,
  cursor: null, // the time of the selection
  selected: null, // an operation, a fault, a state of a node, or a line
  hover: null, // the time of the line under the pointer
  brush: null, // [from, to] while a range is being selected
};

const clamp = (x, low, high) => Math.min(Math.max(x, low), high);
const count = (n, noun) => `${n.toLocaleString("en")} ${noun}${n === 1 ? "" : "s"}`;

// Escapes control characters and those that reorder text, as simrun does on a terminal.
function printable(text) {
  return text.replace(/[\0-\x08\n-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, (c) => {
    const hex = c.charCodeAt(0).toString(16);
    return c === "\n" ? "\\n" : c < "\u0100" ? `\\x${hex.padStart(2, "0")}` : `\\u${hex.padStart(4, "0")}`;
  });
}

const printableLines = (text) => text.split("\n").map(printable).join("\n");

function element(tag, className, text = "") {
  const e = document.createElement(tag);
  e.className = className;
  e.textContent = printable(text);
  return e;
}

const formatTime = (ns) => `${(Math.floor(ns / 1e3) / 1e6).toFixed(6)}s`;

function formatDuration(ns) {
  const [unit, size] = ns >= 1e9 ? ["s", 1e9] : ns >= 1e6 ? ["ms", 1e6] : ns >= 1e3 ? ["µs", 1e3] : ["ns", 1];
  return `${Number((ns / size).toPrecision(4))} ${unit}`;
}

// Returns the index of the first element of a sorted list whose `from` is at least `time`.
function firstAt(list, time) {
  let low = 0;
  for (let high = list.length; low < high; ) {
    const middle = (low + high) >> 1;
    if (list[middle].from < time) low = middle + 1;
    else high = middle;
  }
  return low;
}

function groupBy(list, keyOf) {
  const groups = new Map();
  for (const item of list) {
    const key = keyOf(item);
    if (groups.has(key)) groups.get(key).push(item);
    else groups.set(key, [item]);
  }
  return groups;
}

const byName = new Intl.Collator("en", { numeric: true }).compare;

const nodes = run.nodes.map(({ name, states }) => ({
  name,
  states: states.map(([from, to, state]) => ({ type: "state", name, from, to, state })),
}));

const faults = run.faults.map((fault) => ({
  ...fault,
  type: "fault",
  color: `fault-${["nodes", "network", "disks", "clocks"].includes(fault.group) ? fault.group : "other"}`,
}));
const sentenceById = new Map(run.sentences.map(([id, sentence]) => [id, sentence]));
const faultsById = groupBy(faults, (fault) => fault.id);

const ops = run.ops.map(([id, from, duration, outcome, client, f, key, input, output]) => {
  return { type: "op", id, from, to: from + duration, outcome: OUTCOMES[outcome], client, f, key, input, output, mark: 0 };
});

// The operations of the violation are numbered in the order of their invocations.
const violationIds = new Set(run.violation?.operations);
const violation = ops.filter((op) => violationIds.has(op.id));
violation.forEach((op, i) => (op.mark = i + 1));
// Describes the marked violation if the history fails the run. The verdict's message may be about another one.
const example = run.violation?.message === run.message && run.symptoms?.[0]?.example;

function callText(op) {
  return `${op.f}(${[op.key, op.input].filter(Boolean).join(", ")})`;
}

function opText(op) {
  if (op.outcome !== "ok") return `${callText(op)} ${op.outcome}`;
  // A write often completes with its own input, or with an empty string.
  const informative = !op.input || ![op.input, "", '""'].includes(op.output);
  return informative ? `${callText(op)} = ${op.output || "null"}` : callText(op);
}

function lineText(line) {
  return (line.text ??= line.invocation ? `invoke ${callText(line.op)}` : `${line.op.outcome.padEnd(6)} ${resultText(line.op)}`);
}

function resultText(op) {
  return op.outcome === "ok" ? opText(op) : callText(op);
}

function lineOwner(line) {
  return line.op ? `client ${line.op.client}` : line.node < 0 ? "" : nodes[line.node].name;
}

// Returns the lines of the trace, and two lines for each operation, in the order of time.
function allLines() {
  const kinds = { node: "event", phase: "event", verdict: FAILED ? "failure" : "event" };
  const all = run.lines
    .sort((a, b) => a[0] - b[0])
    .map(([, from, kind, node, text, cut]) => {
      text = cut ? `${text}… (${count(cut, "more byte")})` : text.replace(/\r$/, "");
      return { type: "line", from, kind: kinds[kind] ?? kind, node, text, op: null, invocation: false };
    });
  for (const op of ops) {
    const kind = op.mark ? "failure" : "operation";
    all.push({ type: "line", from: op.from, kind, node: -1, text: null, op, invocation: true });
    if (op.outcome !== "pending") all.push({ type: "line", from: op.to, kind, node: -1, text: null, op, invocation: false });
  }
  return all.sort((a, b) => a.from - b.from);
}

const lines = allLines();
const linesByKind = groupBy(lines, (line) => line.kind);
run.ops = run.lines = null;

function spanText({ from, to }) {
  return to > from ? `${formatTime(from)} to ${formatTime(to)} (${formatDuration(to - from)})` : formatTime(from);
}

function faultTitle(fault) {
  return fault.target ? `${fault.id} on ${fault.target}` : fault.id;
}

function describeFault(fault) {
  const effects = Object.entries(fault.effect ?? {}).map(([name, n]) => `${name.replaceAll("_", " ")}: ${n}`);
  return [faultTitle(fault), sentenceById.get(fault.id), spanText(fault), fault.open && "active until the end", fault.idle ? "no effect" : effects.join(", "), fault.spec];
}

function describeOp(op) {
  const during = faults.filter((fault) => !fault.idle && fault.from <= op.to && fault.to >= op.from);
  const named = during.slice(0, 6).map((fault) => fault.id).join(", ") + (during.length > 6 ? ", …" : "");
  return [`client ${op.client}: ${opText(op)}`, spanText(op), `operation ${op.id}${op.mark ? ", part of the violation" : ""}`, named && `during ${named}`];
}

// Returns a description, in a few lines, of any item that can be selected.
function describe(item) {
  const describers = {
    fault: describeFault,
    op: describeOp,
    message: describeMessage,
    moment: describeMoment,
    rise: describeRise,
    state: () => [`${item.name} is ${item.state}`, spanText(item)],
    line: () => (item.op ? describeOp(item.op) : [`${formatTime(item.from)} ${lineOwner(item)}`, item.text]),
  };
  return printableLines(describers[item.type](item).filter(Boolean).join("\n"));
}
