"""watch_test.py PAGE PID SCREENSHOTS: reads the page of a running hunt, and ends that hunt."""

import os
import re
import signal
import sys
import time
from pathlib import Path

from browser import Browser

page, hunt = Path(sys.argv[1]), int(sys.argv[2])
TOTALS = "document.querySelector('.totals').innerText"
BANNER = "document.getElementById('draft')?.innerText"
PLACE = "[scrollY, document.querySelector('#lines details').open]"


def refresh_until(b, condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        b.navigate(lambda: b.value("setTimeout(tick)"))


with Browser() as b:
    # The test fires the page's timer, so that no reload interrupts a check.
    b.call("Page.addScriptToEvaluateOnNewDocument", source="setInterval = (action) => { window.tick = action; }")
    b.open(page)
    assert "refreshes itself" in b.value(BANNER)
    assert b.value("document.querySelectorAll('figure:is(.runs, .finds, .lines) .curve').length") == 3
    b.click("#lines summary")
    b.value("scrollTo(0, 200)")
    totals = b.value(TOTALS)
    refresh_until(b, lambda: b.value(TOTALS) != totals)
    assert b.value(PLACE) == [200, True], b.value(PLACE)
    b.screenshot(f"{sys.argv[3]}/running.png")

    killed = Path("killed.html")
    killed.write_text(re.sub(r'data-due="\d+"', 'data-due="1"', page.read_text()))
    os.kill(hunt, signal.SIGTERM)
    refresh_until(b, lambda: not b.value(BANNER))
    assert b.value(PLACE) == [200, True], b.value(PLACE)
    assert b.value("typeof tick") == "undefined"

    b.open(killed)
    assert "probably killed" in b.value(BANNER)
    assert not b.errors, b.errors
print("done")
