# shellcheck shell=bash disable=SC2154,SC2317 # the variables and functions of run.sh, which calls the parts by name
# Each option of a runner reaches its tests, or simrun names it.

# Asserts the options that the last command has named as ignored.
ignored() { # NAME OPTIONS
	equal "$1: the ignored options" "$(sed -n 's/^ignored: \([^,]*\),.*/\1/p' "$out_file" | xargs)" "$2"
}

refuses() { # OPTION COMMAND...
	answers 125 "$2: $1 is refused" "^simrun: .* $1\\>" simrun flaky -list "${@:2}"
}

node_file() { # NAME LINE...
	printf '%s\n' 'import fs from "node:fs";' 'import { describe, test } from "node:test";' "${@:2}" >"$1.test.mjs"
}

part_node_options() {
	have 'options of node' node || return
	node --help | grep -q -e --test-random-seed || { skip 'options of node' 'Node.js is older than 26' && return; }
	# The server would keep a process that it shares with the tests alive.
	cat >setup.mjs <<'END'
import { createServer } from "node:net";
const server = createServer();
export const globalSetup = () => { process.env.PRICE = "3"; server.listen("\0simrun-setup-" + process.pid); };
export const globalTeardown = () => server.close();
END
	node_file '[id]' 'if (!process.env.PRICE) throw new Error("no set-up");' 'test("a # \\", () => {});'
	finds 'node: a global set-up' '[id].test.mjs a # \:passed' node --test --test-global-setup ./setup.mjs '?id?.test.mjs'

	node_file mixed 'describe("S", () => { test("a", (t) => t.test("unfinished", () => fs.missing())); });' \
		'test("unfinished", () => fs.missing());' 'test("b", { only: true, tags: ["db"] }, () => {});'
	finds 'node: a skip pattern, and only without --test-only' 'mixed.test.mjs a:passed,mixed.test.mjs b:passed' \
		node --test --test-skip-pattern unfinished --test-rerun-failures=ran --test-reporter junit --watch mixed.test.mjs
	ignored node '--test-rerun-failures --test-reporter --watch'
	lists 'node: --test-only' 'mixed.test.mjs b' node --test --test-only mixed.test.mjs
	lists 'node: tags' 'mixed.test.mjs b' node --test --experimental-test-tag-filter=db mixed.test.mjs
	lists "node: a pattern with a suite's name" 'mixed.test.mjs a' node --test '--test-name-pattern=^S a$' mixed.test.mjs
	NODE_OPTIONS=--test-name-pattern=a answers 2 'node: a pattern in a variable' 'cannot use --test-name-pattern in NODE_OPTIONS' \
		simrun flaky -list node --test mixed.test.mjs

	node_file p1 'test("sets", () => { globalThis.limit = 3; fs.writeFileSync("ran", ""); });'
	node_file p2 'test("needs", () => { if (!globalThis.limit) fs.missing(); });'
	finds 'node: files that share a process' 'p1.test.mjs sets:passed,p2.test.mjs needs:passed' \
		node --test --test-isolation none 'p?.test.mjs'
}

part_python_options() {
	have 'options of Python' python3 pytest || return
	cat >test_a.py <<'END'
import sys, unittest
class A(unittest.TestCase):
    def test_buffered(self): sys.stdout.getvalue()
def test_plain(): pass
END
	runs=4 finds 'unittest: -b' test_a.A.test_buffered:passed python3 -m unittest -b -f test_a
	ignored unittest -f
	lists 'pytest: files after --' test_a.py::test_plain pytest -x --pdb -k plain -- test_a.py
	ignored pytest '-x --pdb'
	refuses --setup-only pytest --setup-only
}

part_go_options() {
	have 'options of go' go || return
	mkdir m && printf 'module m\ngo 1.27\n' >m/go.mod
	echo 'package m; import "testing"; func TestA(t *testing.T) {}' >m/a_test.go
	lists 'go: -C, and flags after -args' 'm TestA' go test -C m -vet=off -failfast . -args rest -list
	ignored go -failfast
	refuses -fuzz go test -fuzz=.
	refuses --list go test --list .
}

part_ctest_options() {
	have 'options of ctest' ctest || return
	cat >CTestTestfile.cmake <<'END'
add_test(slow /bin/sh -c "touch ran; sleep 5")
add_test(word /bin/sh -c "touch ran; test \$0 = given")
END
	finds 'ctest: a time limit, and arguments for the tests' slow:always-fails,word:passed ctest -j 2 -Q --timeout 2 -- given
	ignored ctest '-j -Q'
	lists 'ctest: a dashboard stays whole' 'ctest -T Build' ctest -T Build
	refuses -N ctest -N
}

part_cargo_options() {
	have 'options of cargo' cargo || return
	mkdir src && cargo_manifest >Cargo.toml
	echo '#[test] fn gets() { assert!(std::env::args().any(|word| word == "--show-output")) } #[test] fn other() { panic!() }' >src/lib.rs
	runs=4 finds 'cargo: options of the harness' 'p gets:passed' \
		cargo test --offline -q -- --show-output --skip other --test-threads 3 --format terse --nocapture
	ignored cargo '--format --nocapture'
	refuses --no-run cargo test --no-run
}

# Writes two files with a test each, for the runners that have describe() and it().
two_files() {
	echo "it('a', () => require('fs').writeFileSync('ran', ''));" >a.test.js
	printf '%s\n' "it('b', () => {});" "it('c', () => missing());" >b.test.js
}

jest_options() {
	two_files
	finds 'jest: options with several values' 'a.test.js a:passed' \
		npx jest --reporters default summary --watch-all=false -w2 --testFailureExitCode 0 --findRelatedTests a.test.js
	ignored jest '--reporters -w --testFailureExitCode'
	refuses --listTests npx jest --listTests
}

vitest_options() {
	two_files
	finds 'vitest: a line, and options with optional values' 'b.test.js b:passed,b.test.js c:skipped' \
		npx vitest --bail --retry.count 2 --globals b.test.js:1
	ignored vitest '--bail --retry.count'
	refuses --lastFailed npx vitest --lastFailed
}

mocha_options() {
	two_files
	finds 'mocha: an option that hides failures' 'b.test.js b:passed,b.test.js c:always-fails' \
		npx mocha --pass-on-failing-test-suite -Rdot b.test.js
	ignored mocha '--pass-on-failing-test-suite -R'
	refuses --dry-run npx mocha --dry-run
}
