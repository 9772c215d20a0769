# shellcheck shell=bash
# Sourced by the suites of this folder: a program to sweep, and the comparison of reports.
# shellcheck source=tests/lib/command.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../lib/command.sh"

# Seeds end in several ways. Few reach the property "rare", so some shards never do.
cat >mixed.sh <<'EOF'
n=$(($(simrun random | cut -c 1-9) % 12))
simrun prop sometimes rare "$((n == 5))"
case $n in
0) printf 'before\nlost record %s \377<b>\n' "$$" && exit 1 ;;
1) simrun fail "$1" ;;
[23]) simrun inconclusive 'no leader' ;;
[46]) simrun op ok "$(simrun op invoke 1 put k new)" && simrun op ok "$(simrun op invoke 1 get k)" old ;;
esac
EOF

# These print a report without wall-clock times, and a page also without its command and its own name.
text() { sed -E '/^(simrun: |progress: |job [0-9])/d; s/[0-9.ms]+ real//; s/ in [0-9.ms]+ \(.*seeds.s\)//; s/ \([0-9.ms]+\)//' "$1"; }
json() { jq -cS 'del(.real_ms, .cpu_us)' "$1"; }
junit() { sed -E 's/ time="[0-9.]+"//' "$1"; }
page() { text "$1" | sed -E '/<div class="plots">/,/^<\/div>/d; s/[0-9]+ ms wall-clock//; /^<p class="(command|facts)/d; s/"[a-z]+.html.runs//'; }

# Compares NAME.txt, NAME.json, NAME.xml and NAME.html with those of the local sweep.
equals_local() { # TITLE NAME
	clean "$1: the text equals a local sweep's" "$(diff <(text local.txt) <(text "$2.txt"); test -s local.txt || show local.txt)"
	clean "$1: and the JSON" "$(diff <(json local.json) <(json "$2.json"); test -s local.json || show local.json)"
	clean "$1: and the JUnit report" "$(diff <(junit local.xml) <(junit "$2.xml"); test -s local.xml || show local.xml)"
	clean "$1: and the page" "$(diff <(page local.html) <(page "$2.html"); test -s local.html || show local.html)"
}

has_lines() { # FILE COUNT
	[ -e "$1" ] && (($(wc -l <"$1") >= $2))
}
