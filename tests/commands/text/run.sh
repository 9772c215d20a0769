#!/usr/bin/env bash
# What guests print, and the names that they choose, stay text in terminals, CI logs, JUnit files and summaries.
# shellcheck disable=SC2016 # the guests' shells expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

printf 'a\033[2J\033]0;title\007\r\n::error::one\n \302\240::warning::two ##[error]three \302\233 \357\277\276 \377 \342\200\256\nPASS seed 99\n~~~~~~~~~~~~\n# heading <b>' >hostile
cat >guest.sh <<'END'
#!/bin/sh
text=$(cat hostile)
echo "$text"
case $1 in
fail) simrun fail "$text" ;;
exit) printf '\033[2J ##[error]x \377\n' && exit 1 ;;
property) simrun prop always "$text" false ;;
name) name=$(printf 'x\033[2J\n::error::y') && cp /bin/sh "$name" && SIMRUN_NODE=n1 "./$name" -c 'kill -SEGV $$' ;;
history) simrun op ok "$(simrun op invoke 1 get "$text")" "$text" ;;
power) SIMRUN_NODE=n1 sh -c 'echo a >"$0"; sleep 1' "$text"; exit 1 ;;
esac
END
chmod +x guest.sh

# Prints each line of a file that a terminal or a CI runner would act on.
unsafe() { # FILE
	[ -s "$1" ] || show "$1"
	python3 -c 'import re, sys
for line in open(sys.argv[1], encoding="utf-8", newline="\n").read().split("\n"):
    if re.search("[\x00-\x08\x0b-\x1f\x7f-\x9f\u202e\ufffe]|^\\s*::|##\\[|^PASS seed 99", line):
        print(ascii(line))' "$1"
}

# Prints what a Markdown reader takes for neither the heading nor fenced text.
unfenced() { # FILE
	python3 -c 'import re, sys
fence = None
for line in open(sys.argv[1]).read().split("\n")[1:]:
    mark = re.match(" {0,3}(~~~+)(.*)", line)
    if fence is None and mark and mark[2] == "text":
        fence = mark[1]
    elif fence and mark and len(mark[1]) >= len(fence) and not mark[2].strip():
        fence = None
    elif fence is None and line:
        print(line)' "$1"
}

for how in fail exit property name history; do
	for options in '-q' '-v' '-seeds 1-2' '-seeds 1-2 -v'; do
		name="$how, $options"
		rm -f summary.md
		# shellcheck disable=SC2086 # several words
		GITHUB_STEP_SUMMARY=$PWD/summary.md exits 1 "$name: fails" \
			simrun $options -faults none -junit junit.xml -html report.html ./guest.sh "$how"
		clean "$name: the report is plain text" "$(unsafe out)"
		clean "$name: the summary is fenced plain text" "$(unsafe summary.md && unfenced summary.md)"
	done
	exits 0 "$how: the JUnit file is well-formed" python3 -c 'import xml.dom.minidom as x; x.parse("junit.xml")'
	silent "$how: the page has no markup of the guest's" '<b>$|heading <b>' report.html
	exits 1 "$how: replay" simrun replay -v seed-1
	clean "$how: the replay's report is plain text" "$(unsafe out)"
	exits 1 "$how: shrink" simrun shrink -q seed-1
	clean "$how: shrink's report is plain text" "$(unsafe out)"
done

exits 1 'a power loss' simrun -q -disk posix -fault power:node=n1,at=0.5s,policy=all-lost ./guest.sh power
clean 'a power loss: the names of files are plain text' "$(unsafe out)"
exits 1 'explore' simrun -explore crashes ./guest.sh fail
clean 'explore: its message is plain text' "$(unsafe out)"

exits 1 'escapes' simrun -v -faults none ./guest.sh fail
says 'escapes show what was printed' 'driver \| a\\x1b\[2J\\x1b\]0;title\\x07$'
exits 0 'the run directory has the bytes themselves' cmp -n "$(wc -c <hostile)" hostile .simrun/seed-1/output/driver
exits 0 "the driver's own output is passed through" sh -c 'simrun cat hostile | cmp -n "$(wc -c <hostile)" hostile -'
exits 0 'text in any language is left alone' simrun -v echo 'Grüße 日本語 🙂 a::b #1 [x]'
says 'text in any language is shown' 'driver \| Grüße 日本語 🙂 a::b #1 \[x\]$'
done_testing
