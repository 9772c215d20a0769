#!/usr/bin/env bash
# Switch points and stacks in Java code (tracer/guest/jvm, tracer/hooks/jvm.c, tracer/debug/java/hotspot.c). TAP.
#
#   run.sh          the agent
#   run.sh more     stacks, one hunt, virtual threads, unknown layouts, and an AOT cache
#   run.sh long     a sample of the races, real libraries, and JUnit
#   run.sh soak     two deadlocks in one hunt, edits, and variations
#   run.sh PART...  only these functions; all_finds hunts every race
#
# JAVA names another launcher than that on the PATH.
# shellcheck disable=SC2317 # the parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out time_limit=1800
here=$top/tests/threads/java
junit=/usr/share/java/junit4.jar
java=("${JAVA:-java}" -cp "$work/classes")
hunt=(simrun hunt -q -j 1)
requires Java javac

compile() { # FILE...
	javac --release 17 -cp "$junit" -d "$work/classes" "$@" || exit 1
}

# Prints "FILE:LINE" of the line with this text, as a regular expression.
line_of() { # FILE TEXT
	echo "${1##*/}:$(grep -nF -m 1 "$2" "$here/$1" | cut -d: -f1)"
}

last_find() {
	sed -n 's/^reproduce: .* replay //p' "$out_file" | head -n 1
}

agent() {
	local plain sale
	plain=$("${java[@]}" Unchanged 'an argument' 2>&1)
	succeeds 'a program runs with the agent' \
		simrun -keep -runtime-hooks on -switch at=Unchanged.choose "${java[@]}" Unchanged 'an argument'
	says 'the agent was active' 'is preempted .* in Unchanged\.choose' .simrun/seed-1/trace.jsonl
	# shellcheck disable=SC2016 # the guest's shell expands it
	capture simrun -runtime-hooks on sh -c '"$@" >printed 2>&1; [ "$(cat printed)" = "$0" ]' "$plain" \
		"${java[@]}" Unchanged 'an argument'
	says 'its results, exceptions and serial version are those of a native run' '^PASS'

	sale=$(line_of races/CheckAct.java 'tickets--')
	answers 1 'a switch at a line shows the race, twice alike' 'sold twice' \
		simrun -check -switch "at=$sale" "${java[@]}" CheckAct
	answers 1 'it replays' 'sold twice' simrun replay seed-1
	# The replay must load the stored agent, and not that of this build.
	sed -i 's/"jvm": "7f454c46/"jvm": "00000000/' .simrun/seed-1/run.json
	capture simrun replay seed-1
	says 'a replay uses the agent of the stored run' 'Could not find agent library'
}

stacks() {
	local blocked
	blocked=$(line_of Deadlocks.java 'the deadlock of monitors')
	answers 1 'a plain run names the line of a deadlock' "deadlock in Deadlocks\\.route \\($blocked\\)" \
		simrun "${java[@]}" Deadlocks always
	says 'and its callers' '#1 +Deadlocks\.lambda.main.0 in Deadlocks\.java:[0-9]+$'
	answers 1 'so does compiled code' "#0 +Deadlocks\\.route in $blocked\$" simrun "${java[@]}" -Xcomp \
		-XX:-TieredCompilation '-XX:CompileCommand=compileonly,Deadlocks*::*' Deadlocks always
	answers 1 'a crash has Java frames' "Crash\\.main in $(line_of Crash.java 'the crash')" simrun "${java[@]}" Crash
}

# Compiles the programs that need Java 25. Otherwise skips the test.
have_modern() { # NAME
	[ -e "$work/classes/Virtual.class" ] && return
	have_java_25 "$1" || return
	javac -J-XX:TieredStopAtLevel=1 -d "$work/classes" "$here"/modern/*.java || exit 1
}

# Runs the JVM as a node for 3 s. Prints the status, and the line of a deadlock or the gap.
for_duration() { # ARGUMENT...
	jq -n '{duration: "3s", nodes: [{name: "bank", cmd: $ARGS.positional}]}' --args -- "${java[@]}" "$@" >bank.json
	capture simrun -faults none -json "$work/run.json" -c bank.json
	echo "$?$(jq -j '(.symptoms[0] | select(.source == "deadlock") | " deadlock \(.location)"), " \(.gaps[]?.name)"' "$work/run.json")"
}

# Checks that the JVM's virtual threads deadlock at the line of the monitors.
monitors_deadlock() { # NAME ARGUMENT...
	equal "$1" "$(for_duration "${@:2}")" "1 deadlock $(line_of modern/Virtual.java 'the deadlock of monitors')"
}

virtual_threads() {
	local monitors kind in_transfer
	have_modern 'virtual threads' || return 0
	monitors=$(line_of modern/Virtual.java 'the deadlock of monitors')
	monitors_deadlock 'a cycle of virtual threads is a deadlock, although the node still runs' Virtual monitors
	for kind in locks mixed-locks platform-locks; do
		equal "so is a cycle of $kind" "$(for_duration Virtual "$kind")" "1 deadlock $(line_of modern/Virtual.java 'the deadlock of locks')"
	done
	equal 'unless an interrupt can end it' "$(for_duration Virtual interruptible-locks)" 0
	in_transfer=".symptoms[0] | [.source, .function, .location] == [\"deadlock\", \"Virtual.transfer\", \"$monitors\"]"
	reports_json 1 "a plain run names the line in an executor's thread" "$in_transfer" simrun "${java[@]}" Virtual executor
	reports_json 1 'the timer of ExecutorService.close() hides no deadlock' "$in_transfer" simrun "${java[@]}" Virtual pool
	equal 'an idle server with virtual threads passes' "$(for_duration Virtual server)" 0
	json_has 'without a warning' '.verdict == "pass" and .warnings + [] == []' "$work/run.json"
}

# The layouts of objects and frames differ with these options.
virtual_variations() {
	local options
	have_modern 'variations of virtual threads' || return 0
	for options in -XX:+UseCompactObjectHeaders '-XX:-UseCompressedOops -XX:+UseParallelGC' -XX:+UseShenandoahGC \
		'-Xcomp -XX:CompileCommand=compileonly,Virtual::* -XX:CompileCommand=quiet'; do
		# shellcheck disable=SC2086 # they are several words
		monitors_deadlock "a cycle is found with $options" $options Virtual monitors
	done
	monitors_deadlock 'a cycle may include a platform thread' Virtual mixed
	monitors_deadlock 'a cycle is found among many threads' Virtual monitors 2500
	equal 'threads that take turns at a monitor pass' "$(for_duration Virtual ordered)" 0
	answers 1 'a hunt finds a race of virtual threads' 'lost an update' \
		"${hunt[@]}" -shrink 0 -until-fail -runs 100 "${java[@]}" Virtual race
}

# A guest makes its JVM look like a release that simrun does not know.
misfits() {
	local misfit=(--enable-native-access=ALL-UNNAMED Misfit)
	have_modern 'layouts that do not fit' || return 0
	equal 'a renamed field of the JVM withholds the pass' \
		"$(for_duration "${misfit[@]}" rename ObjectMonitor _owner monitors)" '2 unreadable-runtime'
	equal 'so do frames that do not fit' "$(for_duration "${misfit[@]}" move Method _constMethod server)" '2 unreadable-runtime'
	equal 'and virtual threads that the JDK does not track' \
		"$(for_duration -Djdk.trackAllThreads=false Virtual monitors)" '2 unreadable-runtime'
}

# The JVM loads the classes of an AOT cache before any agent can see them.
archives() {
	local option
	have_modern 'archives of classes' || return 0
	jar -J-XX:TieredStopAtLevel=1 -cf races.jar -C "$work/classes" . || exit 1
	for option; do
		case $option in
		AOTCache) capture "${java[0]}" "-XX:AOTCacheOutput=$option" -cp races.jar CheckAct fixed ;;
		SharedArchiveFile) capture "${java[0]}" "-XX:ArchiveClassesAtExit=$option" -cp races.jar CheckAct fixed ;;
		esac
		answers 1 "a switch works with -XX:$option" 'sold twice' simrun -v \
			-switch "at=$(line_of races/CheckAct.java 'tickets--')" \
			"${java[0]}" -Xlog:class+load "-XX:$option=$option" -XX:CompileThresholdScaling=20 -cp races.jar CheckAct
		says "-XX:$option is in use" 'java\.lang\.Object source: shared objects file'
	done
}
aot_cache() { archives AOTCache; }
class_data_archive() { archives SharedArchiveFile; }

explanation() {
	answers 1 'a hunt names both sides of a race' \
		'is preempted for .* in CheckAct\.buy \(CheckAct\.java:[0-9]+\), from .* it (reads|writes) CheckAct\.tickets' \
		"${hunt[@]}" -until-fail -runs 100 "${java[@]}" CheckAct
	says 'the other side has its line' 'meanwhile (reads|writes) CheckAct\.tickets in CheckAct\.buy \(CheckAct\.java:'
}

advice() {
	local starts=(simrun hunt -fault-counts -j 1 -runs 2 -snapshots off -accept no-search)
	local advice='^slow: .*-XX:CompileThresholdScaling=20'
	answers 0 'a hunt that mostly starts JVMs suggests cheaper starts' "$advice" \
		"${starts[@]}" "${java[@]}" -XX:CompileThresholdScaling=20 CheckAct fixed
	"${java[0]}" -Xshare:dump -XX:SharedArchiveFile=base.jsa >out 2>&1
	echo -XX:SharedArchiveFile=base.jsa -XX:CompileThresholdScaling=20 >options
	exits 0 'a hunt whose JVM has those options in a file passes' "${starts[@]}" "${java[@]}" @options CheckAct fixed
	silent 'it does not get the advice' "$advice"
}

edited() {
	local find
	answers 1 'a hunt finds the race' 'sold twice' "${hunt[@]}" -until-fail -runs 100 "${java[@]}" CheckAct
	find=$(last_find)
	sed '1i // The method moves.' "$here/races/CheckAct.java" >CheckAct.java
	compile CheckAct.java "$here/races/Race.java"
	answers 3 'its switch follows a method that has moved' 'sold twice' simrun replay "$find"
	silent 'without a warning' 'may miss its statement'
	sed -i '/void buy/{n;G}' CheckAct.java
	compile CheckAct.java "$here/races/Race.java"
	capture simrun replay "$find"
	says 'an edit inside the method gives one' 'may miss its statement: CheckAct\.buy has changed'
	compile "$here"/races/{CheckAct,Race}.java
}

finds() { # NAME...
	local name
	for name; do
		answers 1 "$name: a hunt finds the race" '^reproduce: ' \
			"${hunt[@]}" -shrink 0 -until-fail -runs 100 "${java[@]}" "$name"
		echo "# $name: $(grep -E '^[0-9]+ runs?:' "$out_file")"
		silent "$name: that is no timeout and no error of the JVM" 'timeout|Error'
		answers 1 "$name: the find replays" '^FAIL' simrun replay "$(last_find)"
	done
}

twins() { # RUNS NAME...
	local name
	for name in "${@:2}"; do
		answers 0 "$name: the correct twin passes $1 runs" "$(all_pass "$1")" \
			"${hunt[@]}" -runs "$1" -snapshots stats "${java[@]}" "$name" fixed
		says "$name: runs continue from snapshots" 'snapshots: [1-9][0-9]* of'
		echo "# $name: $(grep -o 'snapshots: .* skipped' "$out_file")"
	done
}

libraries() {
	local path=$work/classes:$junit:/usr/share/java/commons-lang3.jar:/usr/share/java/commons-io.jar
	have 'real libraries' "$junit" /usr/share/java/commons-{lang3,io}.jar || return 0
	answers 0 'the JVM verifies the rewritten classes of real libraries' 'linked [0-9]{3,} classes' \
		simrun -v -json "$work/run.json" -runtime-hooks on "${java[0]}" -cp "$path" LinkAll
	json_has 'no class is left out' '.verdict == "pass" and .warnings + [] == []' "$work/run.json"
}

under_junit() {
	have JUnit "$junit" || return 0
	compile "$here/VisitsTest.java"
	answers 1 'a hunt finds a race under JUnit' 'visits expected:<2> but was:<1>' "${hunt[@]}" -shrink 0 -until-fail \
		-runs 100 "${java[0]}" -cp "$work/classes:$junit" org.junit.runner.JUnitCore VisitsTest
}

two_deadlocks() {
	answers 1 'two deadlocks are two finds' '^failure 2 of 2' "${hunt[@]}" -shrink 0 -runs 40 "${java[@]}" Deadlocks
	says 'one is of monitors' "^failure .*\\($(line_of Deadlocks.java 'the deadlock of monitors')\\)"
	says 'one is of locks' "^failure .*\\($(line_of Deadlocks.java 'the deadlock of locks')\\)"
}

all=(Aba CheckAct Counter DoubleChecked Library LockOrder LostWakeup Refcount Ring Seqlock TornPair)
all_finds() { finds "${all[@]}"; }
sample() { finds Library TornPair && twins 25 TornPair; }

case ${1-} in
'') set -- agent ;;
more) set -- stacks explanation virtual_threads misfits aot_cache advice ;;
long) set -- sample libraries under_junit ;;
soak) set -- two_deadlocks edited virtual_variations class_data_archive ;;
esac
compile "$here"/races/*.java "$here"/{Crash,Deadlocks,LinkAll,Unchanged}.java
for part; do "$part"; done
done_testing
