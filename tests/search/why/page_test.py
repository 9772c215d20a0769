"""Opens the page of the run with two throws in headless Chromium. Prints what is wrong."""

import sys

from browser import Browser

with Browser() as b:
    b.open(sys.argv[1])
    b.screenshot(sys.argv[2])
    side = b.value("document.querySelector('#why').innerText")
    for text in "much more likely", "inevitable", "first <b>throw</b>", "second <b>throw</b>", "getrandom(":
        if text not in side:
            print(f"the side panel lacks {text!r}: {side!r}")
    x, y, pixel, accent = b.value(
        "{const row = plot.rows[0], m = moments.at(-1), box = canvas.getBoundingClientRect();"
        "const [x, y] = [xOf(m.from), shareY(row, 1)], p = pen.getImageData(x, y, 1, 1).data;"
        "[box.x + x, box.y + y, '#' + [...p.slice(0, 3)].map((c) => c.toString(16).padStart(2, '0')).join(''),"
        "color('accent')]}"
    )
    if pixel != accent:
        print(f"the last moment is not drawn at 100%: {pixel}")
    b.press((x, y))
    selection = b.value("document.querySelector('#selection').innerText")
    if "20 of 20 runs fail in the same way" not in selection:
        print(f"a click on it shows {selection!r}")
    b.click("#why .item")
    if b.value("view.to - view.from") > 1e8:
        print("a click on an interval does not zoom to it")
