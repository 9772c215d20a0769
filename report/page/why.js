// The result of simrun why: a row of the plot with the probability of the failure, and its intervals in the side panel.
// run.why is why.json, or null.

const listOf = (value) => (Array.isArray(value) ? value.filter((item) => item && typeof item === "object") : []);

const moments = listOf(run.why?.moments).map((m) => {
  const decided = m.same_failure + m.other_failure + m.passed;
  return { ...m, type: "moment", from: m.time_ns, to: m.time_ns, decided, share: m.same_failure / Math.max(decided, 1) };
});

const whyIntervals = [
  [run.why?.rise, "much more likely", "other"],
  [run.why?.inevitable, "inevitable", "bad"],
]
  .filter(([interval]) => interval)
  .map(([interval, what, color]) => ({ ...interval, type: "rise", from: interval.from_ns, to: interval.to_ns, what, color }));

function describeMoment(m) {
  return [
    `from ${formatTime(m.from)}, ${m.same_failure} of ${count(m.decided, "run")} fail in the same way`,
    `95% confidence: ${m.low_percent} to ${m.high_percent}%`,
    m.other_failure && `${m.other_failure} failed in another way`,
    m.undecided && `${m.undecided} more had no verdict`,
  ];
}

function describeRise(interval) {
  return [`the failure became ${interval.what}`, spanText(interval), !interval.significant && "this rise is within chance"];
}

const shareY = (row, share) => row.top + row.height - 8 - share * (row.height - 16);

// Adds the visible part of the line from point a to point b to the path. A canvas drops lines whose ends are very far
// away.
function addSegment(row, a, b) {
  const [from, to] = [Math.max(a.from, view.from), Math.min(b.from, view.to)];
  const at = (time) => [xOf(time), shareY(row, a.share + ((b.share - a.share) * (time - a.from)) / (b.from - a.from))];
  if (from > to) return;
  pen.moveTo(...at(from));
  pen.lineTo(...at(to));
}

function drawWhy(row) {
  for (const share of [0, 0.5, 1]) fill("grid", GUTTER, Math.round(shareY(row, share)), plotWidth(), 1);
  for (const interval of whyIntervals.filter(isVisible)) {
    const [x, width] = extent(interval, 2);
    const onLeft = x + width > plot.width - 120;
    fill(interval.color, x, AXIS_BOTTOM, width, plot.height, width > 6 ? 0.12 : 0.45);
    write(interval.color, interval.what, onLeft ? x - 8 : x + width + 8, shareY(row, interval.color === "bad" ? 0.3 : 0.1), Infinity, onLeft ? "right" : "left");
  }
  const points = [...moments, { from: run.why.end_ns + 1, share: 1 }];
  pen.beginPath();
  points.slice(1).forEach((m, i) => addSegment(row, points[i], m));
  pen.strokeStyle = color("accent");
  pen.lineWidth = 1.5;
  pen.stroke();
  for (const m of moments.filter(isVisible)) {
    const [top, bottom] = [shareY(row, m.high_percent / 100), shareY(row, m.low_percent / 100)];
    fill("accent", xOf(m.from) - 2, top, 4, bottom - top, 0.25);
    addShape(0, xOf(m.from), shareY(row, m.share), m === view.selected ? 4.5 : 3);
    pen.fillStyle = color("accent");
    pen.fill();
  }
}

function whyRows() {
  const itemAt = (row, x, y) =>
    nearest(moments, (m) => Math.hypot(xOf(m.from) - x, shareY(row, m.share) - y), 8) ?? intervalAt(whyIntervals, x);
  const scale = (row) => [0, 0.5, 1].map((share) => [`${share * 100}%`, shareY(row, share)]);
  return moments.length ? [{ label: "", draw: drawWhy, itemAt, scale }] : [];
}

function fillWhy() {
  if (!moments.length) return;
  const later = run.why.later === "keep" ? "with" : "without";
  $("why").hidden = false;
  $("why").append(element("p", "dim", `${count(Number(run.why.samples), "run")} from each moment, ${later} the later faults and switches`));
  const others = run.why.other_policies;
  if (others && others.passed + others.other_failure > 0)
    $("why").append(element("p", "", "The failure depends on thread order: other scheduling policies avoid it."));
  else if (!run.why.inevitable) $("why").append(element("p", "", "The failure was inevitable at the first moment."));
  for (const interval of whyIntervals) {
    addItem("why", interval, swatch(interval.color), `${interval.what}: ${spanText(interval)}`);
    const texts = listOf(interval.events).map((e) => `${formatTime(e.time_ns)} ${e.node ? `${e.node}: ` : ""}${e.text}`);
    if (interval.events_omitted) texts.push(`and ${interval.events_omitted} more syscalls and events`);
    if (!interval.significant) texts.push("(this rise is within chance)");
    $("why").append(Object.assign(element("pre", ""), { textContent: texts.map(printable).join("\n") }));
  }
}
