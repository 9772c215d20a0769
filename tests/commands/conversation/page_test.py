"""Uses the sequence diagram of shop.py's double payment in headless Chromium. Prints what is wrong."""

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


def expect(what, holds):
    if not holds:
        print(f"not true: {what}: {b.value(ARROWS)}")


def has_arrow(route, text):
    return any(arrow.startswith(route) and text in arrow for arrow in b.value(ARROWS))


with Browser() as b:
    b.open(sys.argv[1])
    b.screenshot(sys.argv[2])
    expect("a request points at the server, and is text", has_arrow("driver>shop", "POST /pay/<b>x</b>\\x1b"))
    expect("the late reply points back", has_arrow("shop>driver", "arrives at 4."))
    expect("the fault is a row", "clog on shop>driver" in b.value("$('steps').innerText"))
    b.click(".step[data-kind=data] .arrow")
    expect("a click shows the details", "after it was sent" in b.value("$('selection').innerText"))
    excerpt = len(b.value(ARROWS))
    b.click("#talk-whole")
    expect("the button shows more", len(b.value(ARROWS)) > excerpt and has_arrow("probe>shop", "connects"))
    b.value("$('talk-node').value = 'probe'; $('talk-node').dispatchEvent(new Event('change'))")
    expect("a node filters", has_arrow("probe>shop", "") and not has_arrow("driver>shop", ""))
    b.resize(400, 800)
    b.settle()
    expect("a narrow window scrolls only the diagram", b.value("$('talk').getBoundingClientRect().right <= 400"))
    expect(f"no script fails: {b.errors}", not b.errors)
