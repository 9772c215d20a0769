#!/usr/bin/env bash
# Makes docs/run-page.png: the page of a run of examples/raftkv in which a node loses its log. Needs Go, Chromium
# and pngquant.
set -eu
top=$(realpath "$(dirname "$0")/..")
simrun=$(realpath "${SIMRUN:-$top/build/simrun}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cp "$top"/examples/raftkv/{cluster.sh,simrun.json} .
(cd "$top/examples/raftkv" && CGO_ENABLED=0 go build -trimpath -o "$work/raftkv" .)
env -i PATH="$PATH" "$simrun" -c simrun.json -env BUG=4 -seeds 1-100 -until-fail ./cluster.sh >out || [ $? = 1 ]
page=$(sed -n 's/^ *page: //p' out)
[ -n "$page" ] || { echo "$0: no seed has failed" >&2 && exit 1; }
PYTHONPATH=$top/tests/lib python3 -B - "$page" full.png <<'END'
import sys

from browser import Browser

with Browser(width=1400) as browser:
    browser.open(sys.argv[1])
    browser.scheme("light")
    browser.resize(1400, browser.value("document.body.scrollHeight"))
    browser.settle()
    browser.screenshot(sys.argv[2])
END
pngquant --nofs --strip --force --output "$top/docs/run-page.png" 128 full.png
