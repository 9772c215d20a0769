#!/usr/bin/env bash
# A browser: a dozen processes that share memory, threads by the hundred, JIT code, a page that asks for time and randomness.
# needs: chromium
# soak: a minute of processor time
set -e
HOME=$(mktemp -d)
export HOME TMPDIR=$HOME # it looks for what others of its kind have left there
cat >"$HOME/page.html" <<'X'
<p id=p></p><script>
	let n = 0
	for (let i = 0; i < 1e6; i++) n += i % 7
	setTimeout(() => { document.getElementById("p").textContent = "counted " + n + " at " + (Date.now() > 0) + " " + (Math.random() < 1) }, 50)
</script>
X
chromium --headless --no-sandbox --disable-gpu --virtual-time-budget=1000 --dump-dom "file://$HOME/page.html" 2>"$HOME/log" | grep 'counted 2999997 at true true' || { cat "$HOME/log"; exit 1; }
rm -rf "$HOME"
