"""Uses the pages that browser.sh has made, as a reader would. Prints "ok" or "failed", a name and a reason."""

import re
import sys

from browser import Browser

SCREENSHOTS = sys.argv[1]
HOSTILE = '</script><img src=x onerror="window.injected=1"><!--'


def check(name, got, want=True):
    print("ok" if got == want else "failed", name, f"got {got!r:.300}, expected {want!r}", sep="\t", flush=True)


def text(b, selector):
    return b.value(f"document.querySelector({selector!r}).innerText")


def rows(b, selector=".row"):
    return b.value(f"[...document.querySelectorAll('{selector} .text')].map((e) => e.textContent)")


def seconds(b):
    return [round(t / 1e9, 1) for t in b.value("[view.from, view.to]")]


def point(b, label, time):
    """The point of the window in the row with this label, at a time in seconds."""
    return b.value(
        f"{{const row = plot.rows.find((r) => r.label === {label!r}), box = canvas.getBoundingClientRect();"
        f"[box.x + xOf({time}e9), box.y + row.top + row.height / 2 - 1]}}"
    )


def painted(b, label, time):
    """The name of the colour on the canvas at such a point."""
    x, y = point(b, label, time)
    return b.value(
        f"{{const box = canvas.getBoundingClientRect(), p = pen.getImageData({x} - box.x, {y} - box.y, 1, 1).data;"
        "const hex = '#' + [...p.slice(0, 3)].map((c) => c.toString(16).padStart(2, '0')).join('');"
        "Object.keys(plot.colors).find((name) => plot.colors[name] === hex) ?? hex}"
    )


def picture(b):
    check("the heading has the verdict", text(b, "h1").split("\n")[0], "FAIL")
    check("the checker's verdict is shown beside the driver's", "not linearizable" in text(b, "#notes"))
    for scheme in "dark", "light":
        b.scheme(scheme)
        places = [("a", 1.2), ("a", 2.3), ("b", 4.2), ("crash", 2.3), ("client 1", 3.98)]
        colours = ["up", "down", "paused", "fault-nodes", "bad"]
        check(f"{scheme}: states, faults and the violation are drawn", [painted(b, *p) for p in places], colours)
        bright = b.value("parseInt(plot.colors.up.slice(3, 5), 16) > 128")
        check(f"{scheme}: in its own colours", bright, scheme == "light")
        b.screenshot(f"{SCREENSHOTS}/run-{scheme}.png")


def axis(b):
    whole = seconds(b)
    at = point(b, "driver", 2)
    b.mouse("mouseWheel", at, deltaX=0, deltaY=-400)
    b.settle()
    start, end = seconds(b)
    check("the wheel zooms around the pointer", end - start < 3 and abs(point(b, "driver", 2)[0] - at[0]) < 2)
    b.drag(point(b, "driver", 2.5), point(b, "driver", 1.5))
    check("dragging pans", round(seconds(b)[0] - start), 1)
    b.click("#whole")
    check("a button shows the whole run", seconds(b), whole)
    b.drag(point(b, "driver", 2), point(b, "driver", 3), shift=True)
    check("shift and dragging select a range", seconds(b), [2, 3])
    b.click("#in-view")
    check("the log can follow the range", [r for r in rows(b) if " of a" in r], ["tick 1 of a"])
    b.click("#in-view")
    b.key("0")
    check("a key shows the whole run", seconds(b), whole)


def selection(b):
    b.mouse("mouseMoved", point(b, "crash", 2))
    b.settle()
    check("a fault has a tooltip", text(b, "#tip").split("\n")[0], "crash.1 on a")
    b.click(point(b, "client 1", 3.8))
    check("a click selects an operation", text(b, "#selection-text").split("\n")[0], 'client 1: get("k") = "old"')
    check("with the faults during it", "during pause.1, pause.2" in text(b, "#selection-text"))
    check("and its lines in the log", rows(b, ".row.selected"), ['invoke get("k")', 'ok     get("k") = "old"'])
    b.click(
        b.value(
            "{const op = ops[3], box = canvas.getBoundingClientRect();"
            "[box.x + xOf(op.from), box.y + latencyY(plot.rows.find((row) => row.latency), decadeOf(op))]}"
        )
    )
    check("a point of the latency plot is its operation", '"other", "2") fail' in text(b, "#selection-text"))
    b.click("#recent .item")
    check("a recent fault leads to its time", seconds(b), [2.6, 4.6])
    b.click("#violation .item")
    check("so does an operation of the violation", seconds(b)[1] < 1 and '"old"' in text(b, "#selection-text"))


def log(b):
    b.type("#search", "TICK 4")
    check("the search filters", sorted(rows(b)), ["tick 4 of a", "tick 4 of b", "tick 4 of c"])
    check("and highlights", text(b, "mark"), "tick 4")
    b.type("#search", "/tick [12] of b/")
    check("it takes a regular expression", rows(b), ["tick 1 of b", "tick 2 of b"])
    b.click(".row:last-child")
    check(
        "a click on a line moves the axis there",
        b.value("[view.cursor, view.from, view.to].map((t) => t > 1e9)"),
        [True, False, True],
    )
    b.type("#search", "/(/")
    check("an invalid one is plain text", text(b, "#count"), "0 lines")
    b.type("#search", "tick")
    b.value("$('node').focus()")
    b.call("Input.dispatchKeyEvent", type="char", text="b")
    b.settle()
    check("a node can be chosen", {row[-1] for row in rows(b)}, {"b"})
    b.click("#kind-output")
    check("a kind of line can be hidden", rows(b), [])


def hostile(b):
    b.type("#search", "<img")
    b.click("#kind-operation")
    check("guests' text stays text", f"{HOSTILE} \\x1b[2J \\u202e \ufffd" in rows(b))
    b.click(".row.operation")
    check("in the selection too", HOSTILE in text(b, "#selection-text"))
    check("and runs nothing", b.value("[document.images.length, 'injected' in window]"), [0, False])


def large(b):
    b.open(".simrun/seed-2/report.html")
    check("100,000 operations are in the page", "100,000 operations" in text(b, "#facts") and not text(b, "#notes"))
    b.click("#kind-operation")
    check("the log has all lines, and the document few", b.value("log.shown.length > 250000") and len(rows(b)) < 100)
    calls = b.value(
        "{let n = 0; const fill = pen.fillRect; pen.fillRect = (...a) => (n++, fill.apply(pen, a));"
        "drawPlot(); delete pen.fillRect; n}"
    )
    check("a frame draws by pixel, not by operation", 1000 < calls < 40000)
    b.screenshot(f"{SCREENSHOTS}/large.png")
    b.click("#to-failure")
    check("one click shows the violation", seconds(b)[1] - seconds(b)[0] < 1)
    check("also in the log", 'ok     get("k3") = "v4998"' in rows(b, ".row.failure"))
    b.screenshot(f"{SCREENSHOTS}/large-violation.png")
    b.type("#search", "round 9999 ")
    check("the search covers all of it", len(rows(b)), 5)


def switches(b):
    b.open(".simrun/seed-3/report.html")
    check("a run without a history", b.value("plot.headings.map((h) => h.heading)"), ["NODES", "CONTEXT SWITCHES"])
    check("its log has the switch", "spins at" in rows(b, ".row.switch")[0])
    b.screenshot(f"{SCREENSHOTS}/switches.png")


def sweep(b):
    b.open("sweep.html")
    for scheme in "dark", "light":
        b.scheme(scheme)
        b.screenshot(f"{SCREENSHOTS}/sweep-{scheme}.png")
    check("a sweep's first screen has a command", b.centre_of("article code")[1] < 400)
    check("stories are closed at first", b.value("document.querySelectorAll('details[open]').length"), 0)
    b.click("summary")
    check("a click opens one with its trace", "fault crash.1 starts" in text(b, "details pre"))
    seed = text(b, "summary b")
    b.navigate(lambda: b.press(".links a"))
    check("a link leads to the page of that run", text(b, "#facts").split(" · ")[0], seed)


def texts(b, selector):
    return b.value(f"[...document.querySelectorAll({selector!r})].map((e) => e.textContent)")


def open_moved(b, name, verdict):
    b.open(f"moved/{name}.html")
    check(f"{name}: the verdict", text(b, "h1 span"), verdict)
    check(f"{name}: the command", f"-html reports/{name}.html" in text(b, "header code"))
    check(f"{name}: the time and the version", bool(re.match(r"\d.*s wall-clock.*simrun \d", text(b, ".facts"))))
    check(f"{name}: guests' text stays text", b.value("!window.injected && !document.images.length"))
    b.screenshot(f"{SCREENSHOTS}/summary-{name}.png")
    b.resize(380, 800)
    check(f"{name}: it fits a narrow window", b.value("document.documentElement.scrollWidth"), 380)
    b.resize(1400, 900)


def hunts(b):
    open_moved(b, "hunt", "FAIL")
    lines = [f"shop_test.go:{line}" for line in (31, 58, 74)]
    check("each find has its source line", sorted(texts(b, "h3 mark")), lines)
    check("the page begins with a list of them", texts(b, "nav a"), texts(b, ".find h3"))
    check("and shows each once more", [text(b, "body").count(heading) for heading in texts(b, ".find h3")], [2, 2, 2])
    crashed = sorted(re.findall(r"cause:\s+(\w+) crashes", find) for find in texts(b, ".find.new"))
    check("with its cause", crashed, [["db"], ["names"], ["stock"]])
    check("and its commands", texts(b, "#find-3 dt"), ["reproduce", "debug", "retest", "keep", "open"])
    check("the terminal's path of the page is left out", "report.html" in text(b, "#find-3"), False)
    directory = text(b, "#find-3 code").split()[-1]
    b.navigate(lambda: b.press("#find-3 .links a"))
    check("its link works after the move", text(b, "#command").split()[-1], directory)
    open_moved(b, "pass", "PASS")
    check("a pass has no find, and says what it covered", texts(b, "h3"), ["Tested", "Not tested"])


def suites(b):
    open_moved(b, "suite", "INCONCLUSIVE")
    check("a suite lists all tests", texts(b, ".result"), ["always failing", "not runnable", "passed"])
    b.click("#shown a")
    check("a test leads to its find", text(b, "#shown a") in text(b, ".find:target"))
    b.navigate(lambda: b.press(".links a"))
    check("and that to its run", text(b, "#verdict"), "FAIL")
    open_moved(b, "large", "INCONCLUSIVE")
    check(
        "the document has few of 25,000 rows", [text(b, "#range"), len(texts(b, ".name"))], ["1\u2013100 of 25000", 100]
    )
    b.click("[data-key=ms]")
    check("a click sorts all of them", text(b, ".name"), "case 24996")
    b.click("#next")
    check("the next rows", text(b, ".name"), "case 24896")
    b.click("[data-key=ms]")
    b.type("#filter", "1234 CASE")
    check("the filter keeps the reversed order", texts(b, ".name")[:3], ["case 1234", "case 11234", "case 12340"])
    b.type("#filter", "case")
    b.value("$('result').value = 'not hunted'; $('result').dispatchEvent(new Event('change'))")
    check("a filter for the tests that got no hunt", texts(b, ".name"), [f"case {i}" for i in range(7)])


with Browser() as browser:
    browser.open(".simrun/seed-1/report.html")
    for part in picture, axis, selection, log:
        part(browser)
    browser.open(".simrun/seed-1/report.html")
    for part in hostile, large, switches, sweep, hunts, suites:
        part(browser)
    check("no script fails", browser.errors, [])
    check("the pages load nothing else", [url for url in browser.requests if not url.endswith(".html")], [])
