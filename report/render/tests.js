// The table of a suite's tests. The document holds only one page of rows, however many tests there are.
"use strict";

const PAGE_ROWS = 100;
const UNHUNTED = "not hunted";
const $ = (id) => document.getElementById(id);

// Parses one row of the table. add_tests() in page.c writes the rows, in the order of the ranked list.
function parseRow(line, rank) {
  const [name, result, colour, reason, untested, ...numbers] = line.split("\t");
  const [runs, failed, hunts, ms, find] = numbers.map(Number);
  const note = [reason, untested].filter(Boolean).join("; ");
  const kinds = untested ? ["all", result, UNHUNTED] : ["all", result];
  return { rank, name, result, colour, note, kinds, runs, failed, hunts, ms, find, text: `${name} ${note}`.toLowerCase() };
}

const tests = $("rows").textContent.split("\n").filter(Boolean).map(parseRow);
let matching = tests;
let first = 0;

function append(parent, tag, textContent, className = "") {
  return parent.appendChild(Object.assign(document.createElement(tag), { textContent, className }));
}

function rowOf(test) {
  const row = document.createElement("tr");
  const cell = append(row, "td", "");
  const name = append(cell, test.find ? "a" : "span", test.name, "name");
  if (test.find) {
    name.href = `#find-${test.find}`;
    name.onclick = () => $(`find-${test.find}`).closest("details")?.setAttribute("open", "");
  }
  if (test.note) append(cell, "div", test.note, "dim");
  append(row, "td", test.result, `result ${test.colour}`);
  const time = test.ms < 1000 ? `${test.ms} ms` : `${(test.ms / 1000).toFixed(1)} s`;
  for (const value of [test.runs, test.failed, test.hunts, time]) append(row, "td", value, value ? "n" : "n dim");
  return row;
}

function show(from) {
  const page = matching.slice(from, from + PAGE_ROWS);
  first = from;
  $("shown").replaceChildren(...page.map(rowOf));
  $("range").textContent = page.length ? `${from + 1}–${from + page.length} of ${matching.length}` : "no test matches";
  $("previous").disabled = from === 0;
  $("next").disabled = from + PAGE_ROWS >= matching.length;
}

function filter() {
  const words = $("filter").value.toLowerCase().split(" ");
  const kind = $("result").value;
  matching = tests.filter((test) => test.kinds.includes(kind) && words.every((word) => test.text.includes(word)));
  show(0);
}

// Sorts the table by a column. The first click on a column of numbers puts the largest first.
function sortBy(key, heading) {
  const before = heading.getAttribute("aria-sort");
  const descending = before ? before === "ascending" : heading.classList.contains("n");
  const compare = key === "name" ? new Intl.Collator("en", { numeric: true }).compare : (a, b) => a - b;
  document.querySelector("[aria-sort]").removeAttribute("aria-sort");
  heading.setAttribute("aria-sort", descending ? "descending" : "ascending");
  tests.sort((a, b) => (descending ? -1 : 1) * compare(a[key], b[key]) || a.rank - b.rank);
  filter();
}

const counts = new Map();
for (const test of tests) for (const kind of test.kinds) counts.set(kind, (counts.get(kind) ?? 0) + 1);
for (const [kind, count] of counts) $("result").add(new Option(`${kind} (${count})`, kind));
for (const button of document.querySelectorAll("[data-key]")) button.onclick = () => sortBy(button.dataset.key, button.parentNode);
$("filter").oninput = $("result").onchange = window.onpageshow = filter;
$("previous").onclick = () => show(first - PAGE_ROWS);
$("next").onclick = () => show(first + PAGE_ROWS);
$("previous").hidden = $("next").hidden = tests.length <= PAGE_ROWS;
filter();
