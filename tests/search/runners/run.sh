#!/usr/bin/env bash
# How simrun flaky recognizes commands, lists their tests without running them, and reads their results.
#
#   run.sh PART...          each is a function below or in options.bash; jest, vitest and mocha install their runner with npm
#   run.sh sample PART...   django, jest, vitest and mocha have one short test each
# shellcheck disable=SC2317 # the parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/maven.bash
. "$top/tests/lib/maven.bash"
# shellcheck source=tests/lib/npm.bash
. "$top/tests/lib/npm.bash"
# shellcheck source=tests/search/runners/options.bash
. "$top/tests/search/runners/options.bash"
out_file=$work/out json=$work/tests.json time_limit=1200

# Tests create the file "ran".
lists() { # NAME TESTS COMMAND...
	rm -f "$json"
	capture simrun flaky -list -json "$json" "${@:3}"
	equal "$1" "$(jq -r .test "$json" | paste -sd,)$([ ! -e ran ] || echo ' ran natively')" "$2"
}

finds() { # NAME RESULTS COMMAND...
	rm -f "$json"
	capture simrun flaky -j 1 -runs "${runs:-2}" -shrink 0 -timeout 5m -json "$json" "${@:3}"
	equal "$1" "$(jq -r '"\(.test):\(.result)"' "$json" | LC_ALL=C sort | paste -sd,)$([ ! -e ran ] || echo ' ran natively')" "$2"
}

part_wrappers() {
	have wrappers node npm python3 || return
	cat >a.test.mjs <<'END'
import { before, test } from 'node:test';
import { writeFileSync } from 'node:fs';
before(() => writeFileSync('ran', ''));
test(process.env.WORD ?? 'plain', () => writeFileSync('ran', ''));
END
	echo "require('fs').writeFileSync('ran', '')" >script.test.js
	jq -n '{scripts: {test: "npm run unit", unit: "WORD=\"a b\" node --test *.mjs", pretest: "touch ran",
		both: "touch ran && node --test", loop: "npm run loop"}}' >package.json
	lists 'no hook and no script runs natively' 'a.test.mjs plain,script.test.js' node --test
	lists 'an argument of a script' 'node script.test.js --test' node script.test.js --test
	lists 'env and npx' 'a.test.mjs set' env WORD=set npx node --test a.test.mjs
	finds "runs get a script's variables" 'a.test.mjs a b:passed' npm test
	says 'pretest is named' "^left out: the script 'pretest'"
	lists 'a script of two commands stays whole' 'npm run both' npm run both
	lists 'so does one that calls itself' 'npm run loop' npm run loop
	lists 'and one with an option of npm' 'npm test --workspaces' npm test --workspaces
	mkdir library
	printf 'import unittest\nclass C(unittest.TestCase):\n def test(self): open("ran", "w")\n' >library/found.py
	# shellcheck disable=SC2016 # it stands in for uv
	printf '#!/bin/sh\nshift 3\nPYTHONPATH=$PWD/library exec "$@"\n' >uv
	chmod +x uv
	finds "runs get a manager's variables" found.C.test:passed ./uv run --group test python3 -m unittest found
}

part_node_profile() {
	have 'a profile of Node.js' node || return
	echo "require('node:test')('t', () => {})" >b.test.js
	exits 0 'a test of Node.js' simrun flaky -j 1 -seed 2 -runs 13 -for 10m -ticks off -keep node --test b.test.js
	holds 'has a profile' "$(jq -s 'map(select(.config.thread_profile)) | length' .simrun/*/run.json) > 0"
	equal 'and no switch in Node.js itself' \
		"$(jq -s '[.[].config.switches[]?.file // empty | select(test("node"))] | length' .simrun/*/run.json)" 0
}

part_unknown() {
	cat >check <<'END'
touch ran
[ "$(od -An -N1 -tu1 /dev/urandom)" -lt 100 ] && bad=1
case $1 in
tap) printf 'ok 1 - steady\n%sok 2 - dice\n' "${bad:+not }" ;;
xml) echo "<testsuite><testcase name='steady'/><testcase name='dice'>${bad:+<failure/>}</testcase></testsuite>" >r.xml ;;
retry) echo "<testsuite><testcase name='expected'><failure/></testcase>
	<testcase name='dice'>${bad:+<flakyFailure message='odd'/>}</testcase></testsuite>" >r.xml; exit ;;
esac
exit "${bad:-0}"
END
	runs=20 finds 'names from TAP' 'dice:flaky,sh check tap:flaky,steady:passed' sh check tap
	runs=20 finds 'names from JUnit XML' 'dice:flaky,sh check xml:flaky,steady:passed' sh check xml
	runs=20 finds 'no names' 'sh check:flaky' sh check
	runs=20 finds 'a retry in JUnit XML' 'dice:flaky,sh check retry:flaky' sh check retry
	local found
	found=$(jq -r 'select(.test == "dice") | .finds[0].run_folder' "$json")
	answers 1 'its replay fails' '^the same run as recorded$' simrun replay "$found"
	capture simrun pin "$found" dice.json
	answers 1 'and so does its pin' 'dice: odd' simrun retest -j 1 -runs 8 dice.json
	runs=8 finds 'retries may be accepted' 'dice:passed,sh check retry:passed' -env SIMRUN_RETRIES=pass sh check retry
	answers 1 'a retry in the output of a plain run' 'passed only on a retry' simrun -check -env SIMRUN_RETRIES=fail echo 't.py::a RERUN'
	exits 1 'a misspelt value accepts none' simrun -env SIMRUN_RETRIES=Fail echo 't.py::a RERUN'
}

part_failed() {
	have failed python3 || return
	printf 'import unittest\nclass A(unittest.TestCase):\n def test(self): pass\nclass B(A): pass\nclass C(A): pass\n' >t.py
	mkdir -p 'ci/job [1]' ci/.old none
	ln -s .. ci/loop
	echo '<testsuite><testcase classname="t.A" name="test"><failure/></testcase></testsuite>' >ci/a.xml
	sed 's/t\.A/t.B/; s/failure/flakyFailure/' ci/a.xml >'ci/job [1]/b.xml'
	sed 's/t\.A/t.C/' ci/a.xml >ci/.old/c.xml
	echo '<coverage/>' | tee none/coverage.xml >ci/coverage.xml
	set -- python3 -m unittest t
	lists '-failed: two files' t.A.test,t.B.test -failed ci/a.xml -failed 'ci/job [1]/b.xml' "$@"
	lists '-failed: a directory, and a file in it' t.A.test,t.B.test -failed ci -failed ci/a.xml "$@"
	lists '-failed: a pattern' t.A.test -failed 'ci/*.xml' "$@"
	lists '-failed: a pattern for any depth' t.B.test -failed '**/job*' "$@"
	lists '-failed: a pipe' t.A.test -failed <(cat ci/a.xml) "$@"
	answers 125 '-failed: no report' "'none' has no JUnit report" simrun flaky -failed ci -failed none "$@"
	answers 125 '-failed: no match' 'has no JUnit report' simrun flaky -failed 'ci/**/x*.xml' "$@"
	answers 129 '-failed: a pattern without quotes' 'quote the pattern' simrun flaky -failed ci/*.xml "$@"
	head -c 30 ci/a.xml >ci/cut.xml
	answers 125 '-failed: a damaged report' 'ci/cut.xml: line 1' simrun flaky -failed ci "$@"
}

# The first try of a test always fails. The run itself must fail, or hunts and retest would pass.
retry_fails() { # NAME
	says "$1: the failure before a retry" 'the first try'
	equal "$1: it fails the run" "$(jq -r .class "$(jq -r '.finds[]?.run_folder' "$json" | head -1)/result.json")" exit
}

part_pytest() {
	have pytest pytest || return
	cat >conftest.py <<'END'
from _pytest.runner import runtestprotocol
def pytest_runtest_protocol(item, nextitem):
    runtestprotocol(item, nextitem=nextitem, log=False)
END
	cat >test_a.py <<'END'
tries = []
def test_retried():
    tries.append(1)
    assert len(tries) > 1, "the first try"
def test_writes(): open("ran", "w")
END
	finds 'pytest: a plug-in that tries again' test_a.py::test_retried:always-fails,test_a.py::test_writes:passed pytest
	retry_fails pytest
	cat >objects.py <<'END'
import gc, pytest, weakref
class Lock: pass
held = weakref.WeakSet()
def test_a():
    held.add(lock := Lock())
    pytest.skip()
def test_b():
    gc.collect()
    assert not held
END
	finds 'pytest: a skipped test frees its objects' objects.py::test_a:skipped,objects.py::test_b:passed pytest --noconftest objects.py
}

part_reruns() {
	part_pytest
	rm conftest.py
	capture pytest --reruns 1 --junitxml=ci.xml -k retried
	lists "reruns: pytest's report" test_a.py::test_retried -failed ci.xml pytest
	answers 1 "reruns: pytest's output" 'test_retried: it passed only' simrun -env SIMRUN_RETRIES=fail pytest -v --reruns 1
}

# A runner passes if a pattern selects nothing.
part_node() {
	have node node || return
	cat >a.test.js <<'END'
const { describe, it } = require('node:test');
describe('S', () => {
  it('writes', () => require('fs').writeFileSync('ran', ''));
  it(process.env.OF_HOST ?? 'guest', () => {});
});
END
	OF_HOST=host finds 'node: a test that runs do not have' 'a.test.js host:cannot-run,a.test.js writes:passed' node --test
	sed -i /writes/d a.test.js
	sed 's/ it([^,]*/ it.skip("x"/' a.test.js >b.test.js
	OF_HOST=host finds "node: a file's only test" 'a.test.js host:cannot-run,b.test.js x:skipped' node --test
}

part_go() {
	have go go || return
	mkdir a b
	printf 'module m\ngo 1.27\n' >go.mod
	echo 'package p; import "testing"; func TestA(t *testing.T) { t.Run("x", func(t *testing.T) { t.Fail() }) }' |
		tee a/a_test.go >b/a_test.go
	echo 'package p; import ("os"; "testing"); func TestMain(m *testing.M) { if os.Getenv("DB") != "" { m.Run() } }' >b/m_test.go
	DB=1 finds 'go: TestMain runs no test' 'a TestA/x:always-fails,a TestA:always-fails,b TestA:cannot-run' go test -vet=off ./...
}

part_ctest() {
	have ctest ctest || return
	cat >CTestTestfile.cmake <<'END'
add_test(retried /bin/sh -c "test -e ran || ! touch ran")
set_tests_properties(retried PROPERTIES SKIP_RETURN_CODE 77)
END
	finds 'ctest: a retry' retried:always-fails ctest --repeat until-pass:2
	answers 1 'ctest: a retry in its output' 'retried: it passed only' simrun -env SIMRUN_RETRIES=fail ctest --repeat until-pass:2
}

part_ruby() {
	have ruby ruby rspec || return
	echo 'require "minitest/autorun"; class T < Minitest::Test; def test_a; end; def test_b; flunk "odd"; end; end' >t.rb
	answers 1 minitest 'T#test_b: odd \(t\.rb:1\)' simrun ruby t.rb
	echo 'describe("Cart") { it("adds") { expect(1).to eq 2 } }' >a_spec.rb
	answers 1 rspec 'Cart adds: expected: 2 got: 1 \(a_spec\.rb:1\)' simrun -env-all rspec a_spec.rb
}

part_unittest() {
	have unittest python3 || return
	cat >t.py <<'END'
import os, unittest
class A(unittest.TestCase):
    def test_crash(self): os.abort()
    def test_parts(self):
        for i in range(2):
            with self.subTest(i=i): self.assertEqual(i, 0)
class B(unittest.TestCase):
    @classmethod
    def setUpClass(cls): raise unittest.SkipTest("absent")
    def test(self): pass
END
	finds 'unittest: a crash, subtests and a skipped class' "t.A.test_crash:always-fails,t.A.test_parts (i=0):passed,\
t.A.test_parts (i=1):always-fails,t.A.test_parts:always-fails,t.B.test:skipped" python3 -m unittest t
}

cargo_manifest() { printf '[package]\nname = "p"\nversion = "0.1.0"\nedition = "2024"\nrust-version = "1.100"\n'; }

part_cargo() {
	have cargo cargo || return
	mkdir tests .cargo
	printf '[env]\nFIXTURES = { value = "data", relative = true }\n' >.cargo/config.toml
	{ cargo_manifest && printf '[[test]]\nname = "own"\nharness = false\n'; } >Cargo.toml
	echo 'fn main() { std::fs::write("ran", "").unwrap() }' >tests/own.rs
	echo '#[test] fn set() { for name in ["CARGO", "CARGO_PKG_VERSION_MINOR", "FIXTURES", "OF_HOST"].iter() {
		assert_eq!(std::env::var(name).is_ok(), *name != "OF_HOST") } }' >tests/variables.rs
	OF_HOST=1 finds "cargo: a program without a harness, and Cargo's variables" 'own:passed,variables set:passed' cargo test --offline
}

part_maven() {
	have_maven maven || return
	cp -r "$top/tests/search/flaky/projects/maven/." . && use_maven_repository || return
	answers 125 'maven: an option that runs no test is refused by name' '^simrun: .* -DskipTests' simrun flaky mvn test -DskipTests
	echo 'public class SuiteTest { @org.junit.Test public void a() throws Exception { new java.io.File("ran").createNewFile(); } }' \
		>src/test/java/SuiteTest.java
	sed -i 's|surefire-plugin</artifactId>|&<configuration><jvm>/usr/bin/java</jvm><forkCount>0</forkCount></configuration>|' pom.xml
	mkdir .simrun-tests && echo old >.simrun-tests/SimrunLauncher.class
	JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 lists "maven: the POM's jvm and forkCount, and a JVM that prints" 'SuiteTest#a' mvn -o test
	equal "maven: an earlier version's launcher stays, for its runs" \
		"$(cat .simrun-tests/SimrunLauncher.class) $(find .simrun-tests -name SimrunLauncher.class | wc -l)" 'old 2'
	equal 'maven: it leaves no file that needs a licence' "$(find .simrun-tests -type f ! -name '*.class')" .simrun-tests/.gitignore
	mkdir good bad && cp -r src pom.xml good && mv src bad
	sed '0,/<artifactId>/s//&bad/; s|<forkCount>|<runOrder>wrong</runOrder>&|' pom.xml >bad/pom.xml
	echo '<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>all</artifactId><version>1</version>
<packaging>pom</packaging><modules><module>good</module><module>bad</module></modules></project>' >pom.xml
	JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 answers 2 'maven: a module in which Surefire does not start' \
		'Failed to execute goal.* on project bad' simrun flaky -list mvn -o test
	says 'maven: the other module is listed' '^SuiteTest#a$'
}

# Each test that runs passes only if it gets its setting. SUREFIRE_VERSION selects another release.
part_junit4() {
	have_maven junit4 || return
	sed "/surefire/{n;s|>[0-9.]*<|>${SUREFIRE_VERSION:-3.7.0}<|}" "$top/tests/search/flaky/projects/maven/pom.xml" >pom.xml
	use_maven_repository && mkdir -p src/test/java || return
	sed -i 's|surefire-plugin</artifactId>|&<configuration><excludedGroups>Slow</excludedGroups><environmentVariables><SHOP>a b</SHOP>\
</environmentVariables><systemPropertyVariables><of.pom>1</of.pom></systemPropertyVariables></configuration>|' pom.xml
	cat >src/test/java/ATest.java <<'END'
import org.junit.*;
interface Slow {}
interface Slower extends Slow {}
public class ATest {
    static int items;
    @Test public void a() { Assert.assertEquals(0, items); }
    @Test public void b() { items++; }
    @Test public void c() {
        Assert.assertEquals("a b 1 2", System.getenv("SHOP") + " " + System.getProperty("of.pom") + " " + System.getProperty("of.user"));
    }
    @org.junit.experimental.categories.Category(Slower.class) @Test public void d() { Assert.fail(); }
}
END
	runs=6 finds 'junit4: order, properties, variables and groups' 'ATest#a:flaky,ATest#b:passed,ATest#c:passed' mvn -o test -Dof.user=2
}

part_junit5() {
	have_maven junit5 || return
	mkdir -p src/test/java
	sed 's|Id>junit</g|Id>org.junit.jupiter</g|; s|Id>junit<|Id>junit-jupiter<|; '"s|4\.13\.2|${JUPITER_VERSION:-6.1.3}|; s|3\.7\.0|${SUREFIRE_VERSION:-3.7.0}|" \
		"$top/tests/search/flaky/projects/maven/pom.xml" >pom.xml
	use_maven_repository || return
	cat >src/test/java/ATest.java <<'END'
import java.lang.annotation.*;
import org.junit.jupiter.api.*;
@Retention(RetentionPolicy.RUNTIME) @Test @interface Slow {}
class ATest {
    static int limit = 10;
    @Slow void a() { Assertions.assertEquals(10, limit); }
    @Test void b() { limit = 3; }
    @RepeatedTest(2) void c(TestInfo info) {}
    @Disabled @Test void d() {}
    @Tag("slow") @Tag("net") @Test void f() { Assertions.fail(); }
}
abstract class Contract { @Nested class Inner { @Test void e() {} } }
class BTest extends Contract {}
END
	runs=6 finds 'junit5: a composed annotation, order, repetitions, tags and an inherited class' \
		'ATest#a:flaky,ATest#b:passed,ATest#c:passed,ATest#c[1]:passed,ATest#c[2]:passed,ATest#d:skipped,BTest#e:passed,BTest:passed' \
		mvn -o test '-Dgroups=none() | (slow & !net)'
}

part_django() {
	python3 -c 'import django' 2>/dev/null || { skip django 'django is not installed' && return; }
	python3 -m django startproject site1 .
	cat >tests.py <<'END'
from django.test import SimpleTestCase
class A(SimpleTestCase):
    def test(self): open("ran", "w")
class B(A): pass
END
	finds django tests.A.test:passed,tests.B.test:passed python3 manage.py test --parallel 2
	[ -z "$sample" ] || return
	lists 'django: a label' tests.B.test ./manage.py test tests.B
	lists 'django: another command stays whole' 'python3 manage.py migrate' python3 manage.py migrate
}

javascript_sample() { # COMMAND...
	cat >a.test.js <<'END'
describe('S', () => {
  it('writes', () => require('fs').writeFileSync('ran', ''));
  it.skip('x', () => {});
});
END
	PATH=$PWD/node_modules/.bin:$PATH finds "$1" 'a.test.js S writes:passed,a.test.js S x:skipped' "$@"
}

javascript_retry() { # COMMAND...
	cat >a.test.js <<'END'
let tries = 0;
if (typeof jest === 'object') jest.retryTimes(1);
describe('S', function () {
  this?.retries?.(1);
  it('retried', ...(globalThis.vi ? [{ retry: 1 }] : []), () => require('assert').ok(tries++, 'the first try'));
});
END
	PATH=$PWD/node_modules/.bin:$PATH finds "$1: a retry" 'a.test.js S retried:always-fails' "$@"
	retry_fails "$1"
}

javascript() { # 'PACKAGE...' FILTER COMMAND...
	have "$3" npm || return
	echo '{}' >package.json
	if ! command -v "$3" >/dev/null && ! install_packages "$1"; then
		skip "$3" 'npm cannot install it'
		show "$out_file" | sed 's/^/# /'
		return
	fi
	if [ -n "$sample" ]; then
		javascript_sample "${@:3}" "$2" S
		return
	fi
	cat >a.test.js <<'END'
let limit = 10;
describe('S', () => {
  it('reads (1)', () => require('assert').ok(limit === 10, 'the limit has changed'));
  it('writes', () => { limit = 3; require('fs').writeFileSync('ran', ''); });
  it.skip('x', () => {});
});
END
	lists "$3: a filter" 'a.test.js S writes' npx "${@:3}" "$2" writ
	runs=6 finds "$3: order" 'a.test.js S reads (1):flaky,a.test.js S writes:passed,a.test.js S x:skipped' npx "${@:3}"
	says "$3: the assertion" 'the limit has changed.*\(a\.test\.js:3\)'
	javascript_retry "${@:3}"
	echo "for (const name of 'ab') it(name, () => {})" >a.test.js
	answers 0 "$3: passes share their loading" ' 1 of 2 runs were branches' \
		simrun flaky -j 1 -runs 12 -timeout 5m -v -snapshots stats npx "${@:3}"
	"$3_options"
	rm b.test.js
	echo 'missing()' >a.test.js
	answers 2 "$3: a file that does not load" 'missing is not defined' simrun flaky -list npx "${@:3}"
}
part_jest() { javascript "$jest" -t jest --maxWorkers=2; }
part_vitest() { javascript "$vitest" -t vitest --globals; }
part_mocha() {
	javascript "$mocha" -g mocha --bail -R dot a.test.js
	[[ -e a.test.js && -z $sample ]] || return
	echo "process.exit = () => {}; it('a', () => require('fs').writeFileSync('ran', ''))" >a.test.js
	lists 'mocha: a file that replaces process.exit' 'a.test.js a' npx mocha a.test.js
	echo "after(() => missing()); it('a', () => {}); it('b', () => {})" >a.test.js
	finds 'mocha: the last hook fails, whichever test is last' 'a.test.js a:always-fails,a.test.js b:always-fails' npx mocha a.test.js
}

requires runners jq
sample=
[ "${1-}" != sample ] || { sample=$1 && shift; }
for part; do
	mkdir "$work/a $part" && cd "$work/a $part" || exit 1
	"part_$part"
done
done_testing
