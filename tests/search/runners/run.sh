#!/usr/bin/env bash
# How simrun flaky recognizes commands, lists their tests without running them, and reads their results.
#
#   run.sh PART...          each is a function below; jest, vitest and mocha install their runner with npm
#   run.sh sample PART...   django, jest, vitest and mocha have one short test each
# shellcheck disable=SC2317 # the parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/npm.bash
. "$top/tests/lib/npm.bash"
out_file=$work/out json=$work/tests.json time_limit=1200
PATH=$work/bin:${RUNNERS_PATH:+$RUNNERS_PATH:}/usr/sbin:/usr/bin:/sbin:/bin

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

part_unknown() {
	cat >check <<'END'
touch ran
[ "$(od -An -N1 -tu1 /dev/urandom)" -lt 100 ] && bad=1
case $1 in
tap) printf 'ok 1 - steady\n%sok 2 - dice\n' "${bad:+not }" ;;
xml) echo "<testsuite><testcase name='steady'/><testcase name='dice'>${bad:+<failure/>}</testcase></testsuite>" >r.xml ;;
esac
exit "${bad:-0}"
END
	runs=20 finds 'names from TAP' 'dice:flaky,sh check tap:flaky,steady:passed' sh check tap
	runs=20 finds 'names from JUnit XML' 'dice:flaky,sh check xml:flaky,steady:passed' sh check xml
	runs=20 finds 'no names' 'sh check:flaky' sh check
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

part_cargo() {
	have cargo cargo || return
	mkdir tests
	printf '[package]\nname = "p"\nversion = "0.1.0"\n[[test]]\nname = "own"\nharness = false\n' >Cargo.toml
	echo 'fn main() { std::fs::write("ran", "").unwrap() }' >tests/own.rs
	finds 'cargo: a program without a harness' own:passed cargo test --offline
}

part_maven() {
	have maven mvn || return
	cp -r "$top/tests/search/flaky/projects/maven/." .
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

# Debian's Surefire has no provider for JUnit 5, so Maven downloads these versions.
part_junit5() {
	have junit5 mvn || return
	mkdir -p src/test/java
	sed 's|Id>junit</g|Id>org.junit.jupiter</g|; s|Id>junit<|Id>junit-jupiter<|; s|4\.x|5.10.2|; s|2\.22\.3|3.2.5|' \
		"$top/tests/search/flaky/projects/maven/pom.xml" >pom.xml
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
}
abstract class Contract { @Nested class Inner { @Test void e() {} } }
class BTest extends Contract {}
END
	runs=6 finds 'junit5: a composed annotation, order, repetitions and an inherited class' \
		'ATest#a:flaky,ATest#b:passed,ATest#c:passed,ATest#c[1]:passed,ATest#c[2]:passed,ATest#d:skipped,BTest#e:passed,BTest:passed' \
		mvn test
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

javascript() { # 'PACKAGE...' FILTER COMMAND...
	have "$3" npm || return
	echo '{}' >package.json
	if ! command -v "$3" >/dev/null && ! install_packages "$1"; then
		skip "$3" 'npm cannot install it'
		show "$out_file" | sed 's/^/# /'
		return
	fi
	if [ -n "$sample" ]; then
		javascript_sample "${@:3}"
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
	echo 'missing()' >a.test.js
	answers 2 "$3: a file that does not load" 'missing is not defined' simrun flaky -list npx "${@:3}"
}
part_jest() { javascript jest@29.7.0 -t jest --maxWorkers=2; }
part_vitest() { javascript 'vitest@3.2.4 vite@6.3.5' -t vitest --globals; }
part_mocha() {
	javascript mocha@10.8.2 -g mocha --bail -R dot a.test.js
	[[ -e a.test.js && -z $sample ]] || return
	echo "process.exit = () => {}; it('a', () => require('fs').writeFileSync('ran', ''))" >a.test.js
	lists 'mocha: a file that replaces process.exit' 'a.test.js a' npx mocha a.test.js
	echo "after(() => missing()); it('a', () => {}); it('b', () => {})" >a.test.js
	finds 'mocha: the last hook fails, whichever test is last' 'a.test.js a:always-fails,a.test.js b:always-fails' npx mocha a.test.js
}

requires runners jq
sample=
[ "${1-}" != sample ] || { sample=1 && shift; }
for part; do
	mkdir "$work/a $part" && cd "$work/a $part" || exit 1
	"part_$part"
done
done_testing
