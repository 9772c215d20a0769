#!/usr/bin/env bash
# Tests of the test harness: tests/lib/, the suite runner and the scripts in tools/.
# The checks here use ok and not_ok only, because clean is under test.
# shellcheck disable=SC2016 # the scripts under test expand the quoted text
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../command.sh"

# Passes if the command ends with STATUS and its output matches the glob PATTERN.
prints() { # NAME STATUS PATTERN COMMAND...
	local text status
	text=$("${@:4}" 2>&1)
	status=$?
	# shellcheck disable=SC2053 # PATTERN is a glob
	if [[ $status = "$2" && $text = $3 ]]; then ok "$1"; else not_ok "$1" "status $status"$'\n'"$text"; fi
}

tap_script() { # CODE
	printf 'set -u\n. %q\n%s\ndone_testing\n' "$top/tests/lib/tap.sh" "$1" >script.sh
}
passes() { tap_script "$1" && prints "passes: $1" 0 $'ok 1 - x\n1..1' bash script.sh; }
fails() { tap_script "$1" && prints "fails: $1" 1 '*not ok 1 - x*1..1' bash script.sh; }

echo text >file
passes 'clean x ""'
passes 'clean x "$(true)"'
passes 'clean x "$(grep other file)"'
passes 'clean x "$(cat file | LC_ALL=C grep other)"'
passes 'clean x "$(grep -q other file && cat file)"'
passes 'clean x "$(grep "$(echo other)" file)"'
passes 'clean x "$( (cd . && grep other file))"'
passes 'clean x "$(cat file | while read -r l; do [ "$l" = other ] && echo "$l"; done)"'
passes 'clean x "$(diff file file)"'
passes 'f() { grep other file; }; clean x "$(f)"'
passes 'why=; (exit 3); clean x "$why"'
passes '(exit 3); clean x "$([ $? = 3 ] || echo lost)"'
passes 'false | true; clean x "$([ "${PIPESTATUS[0]}" = 1 ] || echo lost)"'
passes '[[ ab =~ a(b) ]]; clean x "$([ "${BASH_REMATCH[1]}" = b ] || echo lost)"'
passes 'clean x "$(sh -c "exit 3"; [ $? = 3 ] || echo wrong)"'
fails 'clean x complaint'
fails 'clean x'
fails 'clean x "$(grep text file)"'
fails 'clean x "$(false)"'
fails 'clean x "$(exit 3)"'
fails 'clean x "$( (exit 1))"'
fails 'clean x "$(sh -c "exit 1" grep x)"'
fails 'clean x "$(sh -c "kill -9 \$\$")"'
fails 'clean x "$(no-such-command 2>/dev/null)"'
fails 'clean x "$(grep -s text missing)"'
fails 'clean x "$(grep text missing | head)"'
fails 'clean x "$(cat missing | grep text)"'
fails 'clean x "$(cat missing; true)"'
fails 'clean x "$(diff <(cat missing) <(cat missing))"'
fails 'clean x "$(echo "$unset_variable")"'
fails 'clean x "$(grep other file; false)"'
fails 'f() { clean x "$(false)"; }; f'
fails 'false || clean x "$(false)"'
tap_script 'clean x "$(false)"; clean y "$(true)"; echo after >&2; skip z why'
prints 'a failed check affects neither the next check nor standard error' 1 \
	$'not ok 1 - x\n*status 1\nok 2 - y\nafter\nok 3 - z # SKIP why\n1..3' bash script.sh

# The assertions of command.sh, with the files "out" and "none".
asserts() { # STATUS CODE
	printf 'set -u\n. %q\necho text >out; : >none\n%s\ndone_testing\n' "$top/tests/lib/command.sh" "$2" >script.sh
	prints "command.sh: status $1: $2" "$1" '*ok 1 - x*1..1' bash script.sh
}
for code in 'says x t.x' 'says_text x tex' 'silent x other' 'silent_text x t.x' 'silent_or_empty x . none' 'equal x a a' \
	'empty x ""' 'holds x "2 > 1"' 'exits 1 x false' 'answers 0 x a echo a' 'succeeds x echo PASS seed 1' 'clean x "$(said t e)"'; do
	asserts 0 "$code"
done
for code in 'says x other' 'says x "" none' 'says_text x t.x' 'silent x t.x' 'silent x a none' 'silent x a missing' 'silent x "("' \
	'silent_text x a none' 'silent_or_empty x t' 'silent_or_empty x a missing' 'equal x a b' 'equal x "" ""' 'empty x a' 'empty x' \
	'holds x ""' 'exits 0 x false' 'answers 0 x "" true' 'answers 1 x a echo a' 'succeeds x true' 'clean x "$(said t other)"' \
	'clean x "$(grep -q a none || show none)"'; do
	asserts 1 "$code"
done
results='echo {\"a\":1} {\"a\":2} >j; echo "cp j \$2" >tool; chmod +x tool'
for code in 'json_has x ".a == 2" j' 'reports_json 0 x ".a == 1" ./tool argument'; do
	asserts 0 "$results; $code"
done
for code in 'json_has x ".a == 3" j' 'json_has x .a j' 'json_has x true none' 'json_has x true missing' 'json_has x "(" j' \
	'reports_json 1 x true ./tool argument' 'cp j "$work/results.json"; reports_json 0 x true true argument'; do
	asserts 1 "$results; $code"
done
for text in null '\nnull\nnull' 'null null ' '[null,null]' '[\n  null,\n  [null]\n]' '"null"' '{"a":null,"b":[null]}' '\t\n '; do
	asserts 1 "equal x \$'$text' \$'$text'"
done
for text in '[false,null]' 'null\n0' '["a",null]' '{"a":null,"b":1}' '{"null":[]}' /dev/null nullable '[]'; do
	asserts 0 "equal x \$'$text' \$'$text'"
done

# A child makes the error after it has lost its standard error and its environment, and the parent exits with 0.
cat >faulty.c <<'END'
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>
int main(int argc, char **argv)
{
	volatile char *block = malloc(1);
	if (fork() == 0 && close(2) == 0 && clearenv() == 0)
		_exit(argv[1][0] == 'a' ? block[argc] : 1 << atoi(argv[1]));
	wait(NULL);
	free((void *)block);
}
END
gcc -D_GNU_SOURCE -g -rdynamic -fsanitize=address,undefined -fno-sanitize-recover=undefined -o faulty faulty.c "$top/tests/lib/sanitizers/reports.c"
prints 'watch.sh: no report' 0 '' "$top/tests/lib/sanitizers/watch.sh" ./faulty 1
prints 'watch.sh: a report of ASan' 1 'not ok*heap-buffer-overflow*' "$top/tests/lib/sanitizers/watch.sh" sh -c './faulty address'
prints 'watch.sh: a report of UBSan' 1 'not ok*shift exponent*' "$top/tests/lib/sanitizers/watch.sh" ./faulty 99

prints 'private_net.sh: the loopback interface is up' 0 'lo *LOOPBACK,UP*' "$private_net" ip -brief link show up
prints 'private_net.sh: the network is not the network of the caller' 1 '' \
	"$private_net" sh -c 'test "$(readlink /proc/self/ns/net)" = "$1"' sh "$(readlink /proc/self/ns/net)"

# The runner, in a tree of its own.
mkdir -p tree/tests/lib tree/tools
cp "$top/tests/check.sh" tree/tests
cp "$top"/tests/lib/{tap,parts}.sh tree/tests/lib
cp "$top"/tools/{lint_new,readme_command}.sh tree/tools
printf 'a\tknown # SKIP*\tthe reason\n' >tree/tests/allowed-skips.tsv
runner=(env -u FAIL_ON_SKIP -u LEAVE_TO_SOAK -u LIMIT JOBS=2)
suite() { # NAME STATUS COUNTS COMMAND [VARIABLE=VALUE]
	printf 'check\ta\t%s\nsoak\tb\tfalse\n' "$4" >tree/tests/suites.tsv
	prints "runner: $1" "$2" "*"$'\n'"$3" "${runner[@]}" "${@:5}" tree/tests/check.sh
}
suite 'counts results' 1 '2 passed, 1 failed, 1 skipped' 'printf "ok 1 - a\nnot ok 2 - b\nok 3 - c # SKIP why\nok 4 - d\n1..4\n"'
suite 'a bad status fails' 1 '1 passed, 1 failed, 0 skipped' 'echo 1..1; echo ok 1 - a; exit 3'
prints 'runner: the total repeats the failure' 1 '*not ok - a: ended with status 3*' tree/tests/check.sh -total check
suite 'a silent suite fails' 1 '0 passed, 1 failed, 0 skipped' true
suite 'an empty plan fails' 1 '0 passed, 1 failed, 0 skipped' 'echo 1..0'
suite 'an early exit fails' 1 '1 passed, 1 failed, 0 skipped' 'echo 1..2; echo ok 1 - a'
suite 'a missing script fails' 1 '0 passed, 1 failed, 0 skipped' tests/missing.sh
suite 'a suite that hangs fails' 1 '1 passed, 1 failed, 0 skipped' 'echo 1..1; echo ok 1 - a; sleep 60' LIMIT=1
suite 'a skipped suite is counted' 0 '0 passed, 0 failed, 1 skipped' 'echo "1..0 # SKIP why"'
suite 'in CI a skipped suite fails' 1 '0 passed, 1 failed, 0 skipped' 'echo "1..0 # SKIP why"' FAIL_ON_SKIP=1
suite 'in CI only listed skips pass' 1 '0 passed, 1 failed, 1 skipped' \
	'printf "ok 1 - known # SKIP why\nok 2 - other # SKIP why\n1..2\n"' FAIL_ON_SKIP=1
for name in a b c d e; do printf 'check\t%s\techo 1..1; echo ok 1\n' "$name"; done >tree/tests/suites.tsv
prints 'runner: runs only the named suites' 0 '*2 passed, 0 failed, 0 skipped' "${runner[@]}" tree/tests/check.sh b d
prints 'runner: runs more suites than jobs' 0 '*5 passed, 0 failed, 0 skipped' "${runner[@]}" tree/tests/check.sh
prints 'runner: a tier that did not run fails the total' 1 '*5 passed, 1 failed, 0 skipped' tree/tests/check.sh -total check soak
prints 'runner: refuses an unknown suite' 2 "*no suite 'f'*" "${runner[@]}" tree/tests/check.sh f
prints 'runner: refuses an unknown tier' 2 "*no tier 'other'*" "${runner[@]}" tree/tests/check.sh -tier other
mkdir tree/tests/new && touch tree/tests/new/run.sh
prints 'runner: a suite in no row fails' 1 '*tests/new/run.sh is in no row*5 passed, 1 failed*' "${runner[@]}" tree/tests/check.sh
rm -r tree/tests/new
for name in a ab c; do
	mkdir -p "tree/tests/group/$name"
	install /dev/stdin "tree/tests/group/$name/run.sh" <<<'echo 1..1; echo ok 1'
done
prints 'runner: so does one in a group' 1 '*tests/group/a/run.sh is in no row*' "${runner[@]}" tree/tests/check.sh
printf '%s\t%s\t%s\n' check f tests/group/a/run.sh check g 'X=1 tests/group/ab/run.sh' soak h tests/group/c/run.sh \
	>>tree/tests/suites.tsv
prints 'runner: runs the suites of a folder' 0 $'# f: *\n1 passed, 0 failed, 0 skipped' "${runner[@]}" tree/tests/check.sh tests/group/a
prints 'runner: and those of a group, each once' 0 $'*\n2 passed, 0 failed, 0 skipped' "${runner[@]}" tree/tests/check.sh ./tests/group/ f
for word in h tests/group/c; do
	prints "runner: names the tier of $word" 2 "*no suite '$word'*targets: soak" "${runner[@]}" tree/tests/check.sh $word
done
printf 'check\ti\ttests/group/c/run.sh' >>tree/tests/suites.tsv
prints 'runner: reads a last row without a newline' 0 '*1 passed, 0 failed, 0 skipped' "${runner[@]}" tree/tests/check.sh i
for row in 'check a true' $'check-lnog\ta\ttrue'; do
	echo "$row" >tree/tests/suites.tsv
	prints "runner: refuses the row ${row//$'\t'/,}" 2 '*unknown tier*separated by tabs' "${runner[@]}" tree/tests/check.sh
done
rm -r tree/tests/group

# Each suite appends its name to a file. The suite b fails until it is repaired, and c skips one of its tests.
printf 'soak\t%s\t%s\n' a 'printf a >>ran; echo 1..1; echo ok 1' b 'printf b >>ran; echo 1..1; [ -e repaired ] && echo ok 1' \
	c 'printf c >>ran; echo 1..2; echo ok 1; echo "ok 2 # SKIP why"' >tree/tests/suites.tsv
echo old >tree/build/libsimrun.a
soak() { # NAME STATUS COUNTS SUITES_THAT_RUN [SUITE]
	: >tree/ran
	prints "soak: $1" "$2" "*"$'\n'"$3" "${runner[@]}" JOBS=1 SIMRUN=build/simrun tree/tests/check.sh -tier soak "${@:5}"
	prints "soak: $1: runs $4" 0 "$4" cat tree/ran
}
soak 'a first attempt' 1 '2 passed, 1 failed, 1 skipped' abc
touch tree/repaired
soak 'resumes, and counts the earlier results' 0 '3 passed, 0 failed, 1 skipped' bc
soak 'repeats a named suite' 0 '1 passed, 0 failed, 0 skipped' a a
sed -i 's/printf a/:; &/' tree/tests/suites.tsv
soak 'repeats an edited row' 0 '3 passed, 0 failed, 1 skipped' ac
echo new >tree/build/libsimrun.a
soak 'starts again after a change of simrun' 0 '3 passed, 0 failed, 1 skipped' abc
echo '9 60 30' >tree/build/soak/b.time
prints 'runner: lists the costs' 0 '# *90 CPU s  soak b*# 1.5 CPU minutes in 3 suites' tree/tests/check.sh -costs soak
printf 'check-long\t%s\techo 1..1; echo ok 1%s\n' cheap '' costly $'\t# left to soak' >tree/tests/suites.tsv
prints 'runner: a row that is left to soak stays in its tier' 0 $'*\n2 passed, *' "${runner[@]}" tree/tests/check.sh -tier check-long
prints 'runner: CI leaves it out' 0 $'# cheap: *\n1 passed, *' "${runner[@]}" LEAVE_TO_SOAK=1 tree/tests/check.sh -tier check-long
prints 'runner: soak runs it' 0 $'# check-long-costly: *\n1 passed, *' "${runner[@]}" tree/tests/check.sh -tier soak
prints 'every system has a row in check-systems, and no other' 0 '' diff \
	<(cd "$top/examples/systems" && dirname -- */simrun.json | sort) \
	<(sed -n 's|^check-systems\t.*examples/systems/check.sh ||p' "$top/tests/suites.tsv" | sort)

# make check-changed, in a repository of its own.
mkdir -p changed/{tools,tests/group/b}
cp "$top/tools/changed_suites.sh" changed/tools
printf '%s\t%s\t%s\n' check units tests/unit/run.sh check a tests/group/a/run.sh check-long a 'X=1 tests/group/a/run.sh long' \
	check-long b tests/group/b/run.sh soak a 'tests/group/a/run.sh soak' >changed/tests/suites.tsv
printf '%s\t%s\n' 'src/disk/*' tests/group/a '*.md' b >changed/tests/claims.tsv
echo 'cc tests/group/a/guest.c' >changed/tests/group/b/run.sh
git -C changed init -q && git -C changed add . && git -C changed -c user.name=test -c user.email=test commit -qm first
selects() { # NAME TARGETS FILE...
	(cd changed && git clean -qfd && mkdir -p src/disk tests/group/a && for file in "${@:3}"; do touch "$file"; done)
	prints "changed_suites.sh: $1" 0 "$2" changed/tools/changed_suites.sh
}
selects 'no change selects nothing' ''
selects 'a claimed file selects long suites too' $'check units a\ncheck-long a' src/disk/x.c
selects 'an unclaimed file selects all of check' check src/loop.c
selects 'and keeps the long suites of other files' $'check\ncheck-long b' src/loop.c x.md
selects "a suite's file selects the suites that use it" $'check a\ncheck-long a b' tests/group/a/guest.c
unknown_claims() {
	local word
	grep -v '^#' "$top/tests/claims.tsv" | cut -f 2 | xargs -n 1 | grep -vx ALL | sort -u | while read -r word; do
		grep -qP "^(check|check-long|lint)\t($word\t|.*\s$word/)" "$top/tests/suites.tsv" || echo "$word"
	done
}
clean 'tests/claims.tsv names only suites of CI' "$(unknown_claims)"

unit() { # NAME STATUS PATTERN CODE
	mkdir -p tree/tests/unit/x tree/build/tests/unit/x
	cp "$top/tests/unit/run.sh" tree/tests/unit
	touch tree/tests/unit/x/a_test.c
	printf '#!/bin/sh\n%s\n' "$4" >tree/build/tests/unit/x/a_test
	chmod +x tree/build/tests/unit/x/a_test
	prints "unit/run.sh: $1" "$2" "$3" env -u BUILD tree/tests/unit/run.sh
}
unit 'reports skipped tests' 0 $'ok 1 - a_test: x\nok 2 - a_test: y # SKIP*' 'echo "[       OK ] x"; echo "[  SKIPPED ] y"'
unit 'a bad status after the last test fails' 1 '*not ok 2*' 'echo "[       OK ] x"; exit 23'
unit 'a program without tests fails' 1 'not ok 1*' true
rm -r tree/tests/unit/x
prints 'unit/run.sh: no programs fail' 1 'not ok 1*' env -u BUILD tree/tests/unit/run.sh
rm -r tree/tests/unit

mkdir tree/tests/parts
printf '#!/usr/bin/env bash\n. tree/tests/lib/parts.sh\nrun_parts "a b" "$@"\n' >tree/tests/parts/run.sh
printf '#!/bin/sh\necho "ok 1 - first$*"; echo 1..1\n' >tree/tests/parts/a.sh
part() { # NAME STATUS PATTERN CODE [ARG...]
	printf '#!/bin/sh\n%s\n' "$4" >tree/tests/parts/b.sh
	chmod +x tree/tests/parts/*.sh
	prints "parts.sh: $1" "$2" "$3" tree/tests/parts/run.sh "${@:5}"
}
part 'runs all parts' 0 $'ok 1 - a: first\n*ok 2 - b: second\n*1..2' 'echo "ok 1 - second"; echo 1..1'
part 'runs one part with its arguments' 0 $'ok 1 - firstx y\n1..1' false a x y
part 'a failed test fails' 1 '*not ok 2 - b: second*' 'echo "not ok 1 - second"'
part 'a bad status fails' 1 '*not ok 3 - b*' 'echo "ok 1 - second"; exit 3'
part 'a silent part fails' 1 '*not ok 2 - b*' true
part 'refuses an unknown part' 2 "*no part 'c'*" true c

mkdir -p layered/{tools,a/sub,b}
cp "$top"/tools/layers.{sh,awk} layered/tools
touch layered/{a,a/sub,b}/x.c
layers() { # NAME STATUS PATTERN ROW...
	printf '%s\n' "${@:4}" >layered/tools/layers.txt
	prints "layers.sh: $1" "$2" "$3" layered/tools/layers.sh
}
layers 'accepts top-level folders in order' 0 '' 'a posix -' 'a/sub posix a' 'b posix a/sub'
layers 'refuses two that may use each other' 1 '*a/sub must be among the rows of a/*' 'a posix -' 'b posix a' 'a/sub posix b'
layers 'refuses two in one row' 1 '*b must be among the rows of b/*' 'a posix -' 'a/sub,b posix a'

mkdir -p pages/src
touch pages/src/{a.c,a.h}
prints 'doc_paths.py: no pages fail' 1 '*no Markdown files' "$top/tools/doc_paths.py" pages
page() { # NAME STATUS PATTERN TEXT
	printf '# The `top`\n%s\n' "$4" >pages/a.md
	prints "doc_paths.py: $1" "$2" "$3" "$top/tools/doc_paths.py" pages
}
page 'accepts what exists' 0 '' '[a](src/a.c) [b](#the-top) [c](https://example.org) `src/a.{c,h}` `cc src/NAME.c` `src/` `/src/b` `x/y`'
page 'reports a link' 1 'a.md:2: broken link: b.md' '[b](b.md)'
page 'reports an anchor' 1 'a.md:2: broken link: a.md#other' '[b](a.md#other)'
page 'reports a path' 1 'a.md:2: no such path: src/a.o' '`ls src/a.{c,o}`'

mkdir -p prefix/{bin,share/doc/simrun/docs}
echo '# A' >prefix/share/doc/simrun/docs/a.md
printf 'see docs/a.md\0see docs/b.md\0' >prefix/bin/simrun
prints 'doc_paths.py: reports a page that a program names' 1 'bin/simrun:1: no such page: docs/b.md' \
	"$top/tools/doc_paths.py" --installed prefix

printf '%s\n' 'You can make it:' '    simrun x' '    a && make -j2 && b' '```' 'c && make check' '```' >tree/README.md
prints 'readme_command.sh: the first command' 0 'a && make -j2 && b' tree/tools/readme_command.sh 1
prints 'readme_command.sh: the second command' 0 'c && make check' tree/tools/readme_command.sh 2
: >tree/README.md
prints 'readme_command.sh: a missing command is an error' 1 '*has no command 1' tree/tools/readme_command.sh 1

if have 'lint_new.sh' shellcheck; then
	printf '#!/bin/sh\necho $1\n' >tree/bad.sh
	: >tree/tools/lint-exempt.txt
	prints 'lint_new.sh: reports a new file' 1 '*not ok*SC2086*' tree/tools/lint_new.sh tree/bad.sh
	echo bad.sh >tree/tools/lint-exempt.txt
	prints 'lint_new.sh: ignores a listed file' 0 '*1..1' tree/tools/lint_new.sh tree/bad.sh
	echo moved.c >>tree/tools/lint-exempt.txt
	prints 'lint_new.sh: refuses a stale entry' 1 '*moved.c: no such file*' tree/tools/lint_new.sh tree/bad.sh
fi

done_testing
