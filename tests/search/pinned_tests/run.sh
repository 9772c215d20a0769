#!/usr/bin/env bash
# retest of the finds of simrun flaky: it builds today's sources, finds tests by name, and passes only if they ran.
#
#   run.sh PART...   each is a function below; mocha installs its runner with npm
# shellcheck disable=SC2317 # the parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/npm.bash
. "$top/tests/lib/npm.bash"
out_file=$work/out json=$work/tests.json time_limit=1200

# Sets $run, and writes pin.json.
pin_find() { # ARGUMENTS...
	rm -f "$json"
	capture simrun flaky -j 1 -runs 8 -until-fail -shrink 8 -timeout 5m -json "$json" "$@"
	run=$(jq -rs '[.[].finds[]?.run_folder][0]' "$json")
	[ -d "$run" ] || show "$out_file" | sed 's/^/# /'
	answers 0 "$part: a find is pinned" '^wrote pin.json' simrun pin -f "$run" pin.json
}

# Moves the project, and removes what simrun and builds have left in it.
fresh_clone() {
	mv "$PWD" "$PWD-clone" && cd "$PWD-clone" || exit 1
	find . \( -name .simrun-tests -o -name .cache -o -path ./target \) -prune -exec rm -r {} +
}

retests() { # STATUS NAME REGEX [RUN]
	answers "$1" "$part: $2" "$3" simrun retest -runs 1 "${4-pin.json}"
}

# Retests with a change of $file, which is undone afterwards.
edited() { # SED STATUS NAME REGEX [RUN]
	cp "$file" "$work/original"
	sed -i "$1" "$file"
	build
	retests "${@:2}"
	cp "$work/original" "$file"
}

# In $file, the test "reads" fails after the test "writes", which sets "limit = 3".
order_find() { # SED-THAT-SKIPS-READS COMMAND...
	build
	pin_find "${@:2}"
	fresh_clone
	retests 1 'it fails in a fresh clone' 'in the same way'
	edited 's/limit = 3/limit = 10/' 0 'the fix passes, and the tests are named' '^  test: .*reads after .*writes, '
	edited "$1" 2 'a skipped victim' 'not tested: .*reads was skipped'
	edited 's/writes/sets/' 2 'the polluter is gone' 'no longer lists .*writes, which the failure needs'
}

go_project() {
	printf 'module m\ngo 1.27\n' >go.mod
	mkdir p && file=p/p_test.go
	cat >"$file" <<'END'
package p
import "testing"
var limit = 10
func Test_reads(t *testing.T) { if limit != 10 { t.Fatal("the limit has changed") } }
func Test_writes(t *testing.T) { limit = 3 }
END
}

part_go() {
	have go go || return
	go_project
	order_find 's/if limit/t.Skip(); &/' go test -vet=off ./...
	retests 1 'the run directory, with the bug back' 'in the same way' "$run"
	capture simrun pin -f "$(sed -n 's/^ *run folder: //p' "$out_file")" again.json
	equal "go: retest's own run has the names" "$(jq -c '.runner | [.test, .after]' again.json)" '["Test_reads",["Test_writes"]]'
	# The same shuffle now gives the opposite order.
	edited '4{h;d};5G' 1 'the tests change places' 'in the same way'
	edited 's/= 3/= missing/' 2 'a failed build' 'undefined: missing'
}

part_go_more() {
	have go go || return
	go_project
	pin_find go test -vet=off ./...
	capture simrun shrink -runs 2 "$run"
	equal "$part: a shrunk run keeps the names" "$(jq -r .runner.test "$run.shrunk/run.json")" Test_reads
	edited 's/limit = 3/t.Parallel(); &/' 2 'the polluter starts first, but runs last' 'did not run the test after'
	for n in 1 2 3 4; do
		echo "func TestNew$n(t *testing.T) {}" >>"$file"
		retests 1 "$n new tests" 'in the same way'
	done
	sed -i '4s/if.*}/t.Run("a", func(t *testing.T) {}); t.Run("b", func(t *testing.T) { t.Fatal("wrong") }) }/' "$file"
	for filter in . reads; do
		pin_find go test -vet=off -run "$filter" ./...
		edited 's/t.Fatal("wrong")//' 0 "-run $filter: a fixed subtest" '^  test: p Test_reads/b, built'
		edited 's/t.Fatal/t.Skip/' 2 "-run $filter: a skipped subtest" 'Test_reads/b was skipped'
		edited 's/t.Fatal("wrong")//; s/"b"/"c"/' 2 "-run $filter: a renamed subtest" 'Test_reads/b did not run'
	done
	rm -r p
	retests 2 'the package is gone' 'cannot change to'
}

# Earlier releases stored no "runner".
pin_without_runner() {
	jq 'del(.runner)' "$run/run.json" >"$work/run.json" && cp "$work/run.json" "$run"
	capture simrun pin -f "$run" pin.json
}

part_earlier() {
	have earlier go || return
	go_project
	pin_find go test -vet=off ./...
	pin_without_runner
	retests 1 'it still fails' 'in the same way'
	build() { capture simrun flaky -list go test -vet=off ./...; }
	edited 's/limit = 3/limit = 10/' 2 'a pass has a gap' 'not tested: the pinned test may not have run with'
	answers 2 'earlier: and a warning' '^warning: the pinned test may not have run with' simrun retest -runs 1 pin.json
	edited 's/Test_/TestOther_/' 2 'no test ran' 'no evidence: the pinned test did not run'
	sed -i 's/limit = 10/limit = 11/' "$file"
	pin_find go test -vet=off -run reads ./...
	pin_without_runner
	edited 's/= 11/= 10/' 2 'a single test may be stale' 'add -accept not-built$'
	answers 0 'earlier: which the user can accept' '^PASS' simrun retest -accept not-built -runs 1 pin.json
}

python_project() {
	file=test_m.py
	export PYTHONDONTWRITEBYTECODE=1
	cat >"$file" <<'END'
import os, unittest
class T(unittest.TestCase):
    limit = 10
    def test_reads(self): self.assertEqual(T.limit, 10)
    def test_writes(self): T.limit = 3
END
}
python_skip='s/self.assertEqual/self.skipTest(""); &/'

part_unittest() {
	have unittest python3 || return
	python_project
	echo 'os.environ["MODE"], os.environ["API_TOKEN"]' >>"$file"
	API_TOKEN=hunter2 order_find "$python_skip" env MODE=quick API_TOKEN=hunter2 python3 -m unittest
	silent 'unittest: the pin has no secret of the command, and no script' 'hunter2|SIMRUN_ONE_TEST' pin.json
	edited 's/reads/gets/' 2 'a renamed victim' 'no longer lists test_m.T.test_reads;' "$run"
	edited 's/import os/&, missing/' 2 'a file that does not load' "No module named 'missing'" "$run"
	jq 'del(.runner.isolated)' pin.json >loose.json
	API_TOKEN=hunter2 edited 's/writes/sets/' 2 'a find that is not isolated' 'ran without test_m.T.test_writes,' loose.json
}

part_pytest() {
	have pytest pytest || return
	python_project
	order_find "$python_skip" pytest -q
	sed -i 's/limit = 10/limit = 11/' "$file"
	pin_find pytest -qq -k reads
	retests 1 'a single test' 'in the same way'
	edited 's/= 11/= 10/' 0 'its fix' '^  test: test_m.py::T::test_reads, listed'
	edited "$python_skip" 2 'its skip, which -qq does not print' 'was skipped'
}

part_unknown() {
	file=check
	printf '%s\n' 'echo "ok 1 - steady"' 'echo "not ok 2 - dice"; exit 1' >"$file"
	pin_find -max-stall 5ms sh check
	equal "unknown: the find of a pass has the user's bounds" "$(jq .bounds.max_stall_ns pin.json)" 5000000
	retests 1 'it fails' 'in the same way'
	edited '2c echo "ok 2 - dice"' 0 'the fix' '^  test: dice$'
	edited '2c echo "ok 2 - dice # SKIP"' 2 'a skip' 'dice was skipped'
	edited 2d 2 'the test is gone' 'dice did not run'
	edited d 2 'output without names is a gap' '^warning: the pinned test is not named'
	for change in '.after = [1]' '.typo = 1' '.shuffle = -1' '.unit = "u"'; do
		jq ".runner$change" pin.json >bad.json
		retests 125 "$change" '^simrun: bad.json: invalid "runner"' bad.json
	done
}

part_cargo() {
	have cargo cargo || return
	printf '[package]\nname = "p"\nversion = "0.1.0"\nedition = "2024"\nrust-version = "1.100"\n' >Cargo.toml
	mkdir src && file=src/lib.rs
	cat >"$file" <<'END'
static mut limit: i32 = 10;
#[test] fn reads() { assert!(unsafe { limit } == 10) }
#[test] fn first_writes() { unsafe { limit = 3 } }
END
	order_find 's/fn reads/#[ignore] &/' cargo test --offline -- --test-threads=1
	edited 's/= 3/= missing/' 2 'a failed build' 'could not build'
	pin_find cargo test --offline
	retests 1 'with parallel tests' 'in the same way'
	edited 's/fn first_writes/#[ignore] &/' 2 'the other test is skipped' 'writes was skipped'
}

part_ctest() {
	have ctest ctest || return
	mkdir build && file=build/CTestTestfile.cmake
	echo 'add_test(reads /bin/sh -c "exit 1")' >"$file"
	pin_find ctest --test-dir build
	fresh_clone
	retests 1 'it fails in a fresh clone' 'in the same way'
	edited 's/exit 1/exit 0/' 0 'a pass says that nothing was built' '^note: ctest builds nothing'
	edited 'a set_tests_properties(reads PROPERTIES SKIP_RETURN_CODE 1)' 2 'a skip' 'reads was skipped'
	edited 's/reads/gets/' 2 'a rename' 'no longer lists reads'
}

javascript() { # 'PACKAGE...' COMMAND...
	have "$part" node npm || return
	echo '{}' >package.json
	[ -z "$1" ] || install_packages "$1" || { skip "$part" 'npm cannot install it' && return; }
	file=a.test.js
	cat >>"$file" <<'END'
let limit = 10;
it('writes', () => { limit = 3; });
it('reads', () => require('assert').ok(limit === 10, 'the limit has changed'));
END
	order_find "s/it('reads/it.skip('reads/" "${@:2}"
}
swapped() { edited '/writes/{h;d};/reads/G' "$1" 'the tests change places' "$2"; }
part_mocha() { javascript "$mocha" npx mocha a.test.js; [ ! -e pin.json ] || swapped 1 'in the same way'; }
part_node() {
	echo "const { it } = require('node:test');" >a.test.js
	javascript '' node --test
	[ -e pin.json ] || return
	swapped 2 'did not run the test after'
	pin_without_runner
	rm -r .simrun-tests
	retests 2 'an earlier pin lacks its script' 'it needs .*simrun.cjs; run simrun flaky -list'
}

requires 'pinned tests' jq
[ $# -gt 0 ] || set -- go unittest unknown
for part; do
	mkdir "$work/$part" && cd "$work/$part" || exit 1
	build() { :; }
	"part_$part"
done
done_testing
