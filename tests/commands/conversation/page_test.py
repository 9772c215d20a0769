"""Uses the sequence diagram of shop.py's double payment in headless Chromium. Prints what is wrong."""

import re
import sys

from browser import Browser

ARROWS = """[...document.querySelectorAll('.arrow:not(.self)')].map((e) => {
  const box = e.getBoundingClientRect();
  const at = (x) => [...document.querySelectorAll('.actor')].find((actor) => {
    const a = actor.getBoundingClientRect();
    return Math.abs(a.x + a.width / 2 - x) < 2;
  })?.textContent;
  const ends = [at(box.left), at(box.right)];
  if (getComputedStyle(e, '::after').left === '0px') ends.reverse();
  return `${ends.join('>')} ${e.textContent}`;
})"""

# For each slope: the nodes and the rows at its two ends.
SLOPES = """[...document.querySelectorAll('.slope')].map((line) => {
  const origin = line.ownerSVGElement.getBoundingClientRect();
  const find = (css, test) => [...document.querySelectorAll(css)].find((e) => test(e.getBoundingClientRect()));
  return [1, 2].map((end) => {
    const [x, y] = ['x', 'y'].map((axis) => origin[axis] + line[axis + end].baseVal.value);
    const actor = find('.actor', (box) => Math.abs(box.x + box.width / 2 - x) < 2);
    return `${actor?.textContent} ${find('.step[title]', (box) => box.top <= y && y <= box.bottom)?.textContent}`;
  }).join(' => ');
})"""
KINDS = "[...document.querySelectorAll('.step')].map((e) => e.dataset.kind).join(' ')"


def expect(what, holds):
    if not holds:
        print(f"not true: {what}: {b.value(ARROWS)}")


def has_arrow(route, text):
    return any(arrow.startswith(route) and text in arrow for arrow in b.value(ARROWS))


def expect_slope(when):
    slopes = b.value(SLOPES)
    late_reply = r"shop 1\..*200 OK; 1.* => driver 4\..*arrives after 3.*200 OK; 1"
    expect(f"{when}, the late reply slopes to its arrival: {slopes}", any(re.match(late_reply, s) for s in slopes))
    expect(f"{when}, only late messages slope: {slopes}", all("arrives at" in s for s in slopes))


with Browser() as b:
    b.open(sys.argv[1])
    b.screenshot(sys.argv[2])
    expect("a request points at the server, and is text", has_arrow("driver>shop", "POST /pay/<b>x</b>\\x1b"))
    expect("the late reply points back", has_arrow("shop>driver", "arrives at 4."))
    expect("the fault is a row", "clog on shop>driver" in b.value("$('steps').innerText"))
    expect_slope("in the excerpt")
    expect("it arrives after the end of the fault", "fault_end arrival" in b.value(KINDS))
    b.click(".step[data-kind=data] .arrow")
    expect("a click shows the details", "after it was sent" in b.value("$('selection').innerText"))
    excerpt = len(b.value(ARROWS))
    b.click("#talk-whole")
    expect("the button shows more", len(b.value(ARROWS)) > excerpt and has_arrow("probe>shop", "connects"))
    b.resize(400, 800)
    b.settle()
    expect_slope("among all messages in a narrow window")
    b.value("$('talk-node').value = 'probe'; $('talk-node').dispatchEvent(new Event('change'))")
    expect("a node filters", has_arrow("probe>shop", "") and not has_arrow("driver>shop", ""))
    expect("also the slopes", not b.value(SLOPES))
    b.settle()
    expect("a narrow window scrolls only the diagram", b.value("$('talk').getBoundingClientRect().right <= 400"))
    expect(f"no script fails: {b.errors}", not b.errors)
