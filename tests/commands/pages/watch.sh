#!/usr/bin/env bash
# A hunt while it runs: its announcements, the drafts of its reports, and what kill -9 leaves.
# shellcheck disable=SC2016 # guests expand these
set -u
# shellcheck source=tests/commands/pages/runs.bash
. "$(dirname "$0")/runs.bash"
out_file=$work/out
endless=("${hunt[@]}" -seed 1 -runs 100000000 -for 5m)
reports=(-html r.html -junit r.xml -finds r.json)

end_with() { kill "-$1" "${2:-$!}" && wait "${2:-$!}" 2>/dev/null; }
# shellcheck disable=SC2317 # await calls it
has_runs() { grep -qs 'id="draft"' "$1" && grep -q ' [1-9][0-9]* passed' "$1"; }
junit_errors() { python3 -c 'import sys, xml.etree.ElementTree as x; print([e.get("type") for e in x.parse(sys.argv[1]).iter("error")])' "$1"; }

killed_without_find() {
	succeeds 'an earlier hunt' "${hunt[@]}" "${reports[@]}" sh shop.sh 0
	equal 'its reports are final' "$(junit_errors r.xml) $(wc -c <r.json) $(grep -c 'id="draft"' r.html)" '[] 0 0'
	touch .r.xml.simrun-new # as after a kill just before the rename
	chmod 640 r.xml
	"${endless[@]}" "${reports[@]}" sh -c 'sh shop.sh 0 && ! ls -A | grep -E "^\.?r\."' >"$out_file" 2>&1 &
	await $! has_runs r.html
	end_with KILL
	says 'the page of a killed hunt is no pass' '<span>RUNNING</span></h1>' r.html
	says 'it has its time' 'last written [0-9-]+ [0-9:]+ UTC' r.html
	says 'guests have seen no report and no temporary file' ' [1-9][0-9]* passed, 0 failed' r.html
	equal 'JUnit has an error' "$(junit_errors r.xml)" "['unfinished']"
	equal '-finds is not empty' "$(jq .unfinished r.json)" true
	equal 'the mode stays, and nothing is left' "$(stat -c %a r.xml)$(find . -name '*simrun-new*')" 640
}

with_finds() {
	mkdir real && ln -sf real/page.html r.html && ln r.json other.json
	"${endless[@]}" "${reports[@]}" -env API_KEY=madeup1 sh shop.sh 1 >"$out_file" 2>&1 &
	await $! grep -qs '<b>cause:</b> db crashes' r.html
	says 'the run is named before the end' 'to see it now: simrun replay .simrun/hunt-1-2$'
	silent 'but its find is not printed yet' 'reproduce:|failure 1 of|db crashes'
	says 'JUnit has the cause' 'cause:  db crashes' r.xml
	equal 'and so has -finds' "$(jq -sc 'map([.shrunk, .unfinished])' r.json)" '[[true,null],[false,true]]'
	says 'a draft links to the run directory' 'href="../.simrun/hunt-1-2/report.html"' r.html
	says 'it plots the finds' '<b>1</b> find<' r.html
	silent 'and masks the command' madeup r.html
	end_with TERM
	equal 'each line is there once' "$(grep -cE 'reproduce:|failure 1 of|to see it now' "$out_file")" 3
	says 'the final page links to a copy, behind the symbolic link' 'href="page.html.runs/1/report.html"' real/page.html
	equal 'a hard link gets the final report too' "$(jq -sc 'map(.shrunk)' r.json other.json)" '[true,true]'
}

# A run with only some of the faults does not end, so the shrink lasts.
while_explaining() {
	cat >slow.sh <<'END'
sh shop.sh 0
case $(cat ./*.starts | wc -l) in 3) ;; 6) simrun fail lost ;; *) while :; do : <shop.sh; done ;; esac
END
	TERM=xterm python3 -u "$top/tests/commands/pages/on_terminal.py" 100 sh -c 'echo $$ >"$0"; exec "$@" 2>&1' "$work/pid" \
		"${hunt[@]}" -html slow.html sh slow.sh >"$out_file" &
	await $! grep -qE 'explaining \(try [0-9]+, 3/3 faults\) driver: lost' "$out_file"
	equal 'the progress line has the symptom and the state of the shrink' $? 0
	says 'it counts the failed run, although that has no find yet' '2 runs  1 failed  (search [0-9]+%  )?explaining'
	await $! grep -q 'not yet .*explained' slow.html
	kill -KILL "$(cat "$work/pid")" && wait $!
	says 'a failure is on the page before it is explained' '<h3>driver: lost' slow.html
	answers 1 'and its command works after a kill' '^FAIL .*lost' sh -c "$(sed -n 's/.*to see it now: //p' "$out_file" | tr -d '\r')"
}

written_once() {
	"${hunt[@]}" -junit /dev/fd/3 sh shop.sh 1 3>&1 >"$out_file" 2>&1 | cat >"$work/piped"
	equal 'a pipe gets one report' "$(junit_errors "$work/piped")" '[]'
	{ "${hunt[@]}" -finds /dev/stdout sh shop.sh 0 && echo later; } >"$out_file" 2>&1
	clean 'redirected output is not replaced' "$(said '^later$' '^PASS  ')"
	succeeds 'a device' "${hunt[@]}" -html /dev/null -junit /dev/null sh shop.sh 0
}

two_hunts() {
	local first
	rm -r .simrun
	"${endless[@]}" -junit r.xml -finds r.json sh shop.sh 0 >"$work/first" 2>&1 &
	first=$!
	await $first has_runs .simrun/.live.html
	answers 1 'a second hunt has its own page' 'open .simrun/.live-2.html$' \
		env NO_COLOR=1 python3 "$top/tests/commands/pages/on_terminal.py" 100x40 sh -c 'exec "$@" 2>&1' sh "${hunt[@]}" sh shop.sh 1
	says 'which ends with its verdict' '>FAIL</span></h1>' .simrun/.live-2.html
	end_with TERM $first
	says 'the first was interrupted' '<b>interrupted after ' .simrun/.live.html
	says 'and names its page' '^report: .simrun/.live.html$' "$work/first"
	equal 'which is no pass in JUnit either' "$(junit_errors r.xml)" "['unfinished']"
	equal 'nor in -finds' "$(jq .unfinished r.json)" true
}

race() {
	cat >race.c <<'END'
#include <pthread.h>
static int total;
static void *add(void *arg) { int seen = total;
	total = seen + 1; return arg; }
int main(void) { pthread_t a, b; pthread_create(&a, 0, add, 0); pthread_create(&b, 0, add, 0);
	pthread_join(a, 0); pthread_join(b, 0); return total != 2; }
END
	${CC:-gcc} -g -pthread -o race race.c
	simrun hunt -j 1 -seed 1 -for 5m -finds race.json ./race >"$out_file" 2>&1 &
	await $! grep -qs '"shrunk":true' race.json
	end_with TERM
	equal 'only the report of a race has its line for scripts' "$(sed -n '/^failure 1 of/,$p' "$out_file" | grep -c 'is preempted' | grep -vx 0)" \
		"$(grep -c 'is preempted' "$out_file")"
}

index() {
	exits 1 'three finds' "${hunt[@]}" sh shop.sh 3
	equal 'the last lines have a row for each' "$(tail -n 6 "$out_file" | grep -cE '^  [123]  hunt-.*  Test')" 3
}

in_browser() {
	echo 'int main(void) { return 0; }' >lines.c && ${CC:-gcc} -g -o lines lines.c
	"${endless[@]}" -html b.html sh -c './lines; sh shop.sh 1' >"$work/first" 2>&1 &
	await $! grep -qs '<b>cause:</b> db crashes' b.html
	mkdir -p "$top/build/pages"
	answers 0 'an open page follows the hunt to its end' '^done$' \
		env PYTHONPATH="$top/tests/lib" python3 -B "$top/tests/commands/pages/watch_test.py" b.html $! "$top/build/pages"
	end_with TERM 2>/dev/null
}

read_only_directory() {
	local user=()
	share_with_users
	[ "$(id -u)" != 0 ] || user=(setpriv --reuid 65534 --regid 65534 --clear-groups)
	rm -r .simrun && mkdir closed && install -m 666 /dev/null closed/r.html && chmod 555 closed && chmod 777 .
	"${user[@]}" "${endless[@]}" -html closed/r.html sh shop.sh 0 >"$out_file" 2>&1 &
	await $! has_runs closed/r.html
	equal 'a file in a read-only directory gets drafts' $? 0
	end_with TERM
	says 'and the final page' '<b>interrupted after ' closed/r.html
	says 'which the hunt names' '^report: closed/r.html$'
	chmod 755 closed
}

requires 'watching a hunt' python3 jq
killed_without_find
with_finds
while_explaining
written_once
two_hunts
if [ "$(uname -m)" = x86_64 ]; then race; fi
index
if have 'an open page' chromium; then in_browser; fi
read_only_directory
done_testing
