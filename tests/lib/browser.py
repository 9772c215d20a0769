"""Drives headless Chromium over the DevTools protocol, with real input events. It needs no port and no package."""

import base64
import fcntl
import json
import os
import select
import shutil
import subprocess
import tempfile
from pathlib import Path

TIMEOUT_S = 240


def find_chromium():
    return next(filter(None, map(shutil.which, ["chromium", "chromium-browser", "google-chrome"])), None)


class Browser:
    """One tab. `errors` collects uncaught exceptions, and `requests` every URL that pages ask for."""

    def __init__(self, width=1400, height=900):
        self.errors, self.requests = [], []
        self._pending, self._id, self._session, self._loaded = b"", 0, None, False
        self._profile = tempfile.TemporaryDirectory(prefix="simrun-chromium-", ignore_cleanup_errors=True)
        commands, self._out = os.pipe()
        self._in, replies = os.pipe()

        def as_3_and_4():
            for target, fd in enumerate([fcntl.fcntl(fd, fcntl.F_DUPFD, 10) for fd in (commands, replies)], 3):
                os.dup2(fd, target)

        options = ["--headless", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--remote-debugging-pipe"]
        options += ["--disable-background-networking", "--disable-component-update", "--disable-extensions"]
        options += ["--host-resolver-rules=MAP * ~NOTFOUND", f"--user-data-dir={self._profile.name}"]
        self._process = subprocess.Popen(
            [find_chromium(), *options, "about:blank"],
            preexec_fn=as_3_and_4,
            close_fds=False,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        os.close(commands)
        os.close(replies)
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self._session = self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        for domain in "Page", "Runtime", "Network":
            self.call(f"{domain}.enable")
        self.resize(width, height)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        os.close(self._out)  # Chromium exits when its pipe is closed
        try:
            self._process.wait(60)
        except subprocess.TimeoutExpired:
            self._process.kill()
        self._profile.cleanup()

    def _receive(self):
        while b"\0" not in self._pending:
            data = os.read(self._in, 1 << 20) if select.select([self._in], [], [], TIMEOUT_S)[0] else b""
            if not data:
                raise RuntimeError("Chromium does not answer")
            self._pending += data
        text, self._pending = self._pending.split(b"\0", 1)
        message = json.loads(text)
        event = message.get("method")
        if event == "Runtime.exceptionThrown":
            details = message["params"]["exceptionDetails"]
            self.errors.append(details.get("exception", {}).get("description", details["text"]))
        elif event == "Network.requestWillBeSent":
            self.requests.append(message["params"]["request"]["url"])
        elif event == "Page.loadEventFired":
            self._loaded = True
        return message

    def call(self, method, **params):
        self._id += 1
        request = {"id": self._id, "method": method, "params": params}
        if self._session:
            request["sessionId"] = self._session
        os.write(self._out, json.dumps(request).encode() + b"\0")
        while (reply := self._receive()).get("id") != self._id:
            pass
        if "error" in reply:
            raise RuntimeError(f"{method}: {reply['error']}")
        return reply["result"]

    def value(self, expression):
        reply = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in reply:
            raise RuntimeError(f"{expression}: {reply['result'].get('description')}")
        return reply["result"].get("value")

    def settle(self):
        self.value("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")

    def navigate(self, action):
        """Calls `action`, and waits for the page that it loads."""
        self._loaded = False
        action()
        while not self._loaded:
            self._receive()
        self.settle()

    def open(self, path):
        self.navigate(lambda: self.call("Page.navigate", url=Path(path).resolve().as_uri()))

    def resize(self, width, height):
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)

    def scheme(self, name):
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": name}])
        self.settle()

    def mouse(self, kind, point, **params):
        self.call("Input.dispatchMouseEvent", type=kind, x=point[0], y=point[1], **params)

    def centre_of(self, selector):
        return self.value(
            f"{{const e = document.querySelector({json.dumps(selector)}); e.scrollIntoView({{block: 'nearest'}});"
            "const r = e.getClientRects()[0]; [r.x + r.width / 2, r.y + r.height / 2]}"
        )

    def press(self, target):
        """Clicks a point, or the element that a selector names."""
        point = self.centre_of(target) if isinstance(target, str) else target
        for kind in "mousePressed", "mouseReleased":
            self.mouse(kind, point, button="left", clickCount=1)

    def click(self, target):
        self.press(target)
        self.settle()

    def drag(self, start, end, shift=False):
        for kind, point in ("mousePressed", start), ("mouseMoved", end), ("mouseReleased", end):
            self.mouse(kind, point, button="left", buttons=1, clickCount=1, modifiers=8 if shift else 0)
        self.settle()

    def key(self, key):
        self.call("Input.dispatchKeyEvent", type="keyDown", key=key)
        self.settle()

    def type(self, selector, text):
        """Replaces the text of an input element."""
        self.value(f"{{const e = document.querySelector({json.dumps(selector)}); e.focus(); e.select()}}")
        self.call("Input.insertText", text=text)
        self.settle()

    def screenshot(self, path):
        Path(path).write_bytes(base64.b64decode(self.call("Page.captureScreenshot")["data"]))
