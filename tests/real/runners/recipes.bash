# shellcheck shell=bash disable=SC2154 # variables of run.sh
# The recipes of docs/reference/test-runners.md for hunting from a test runner. They use the projects of projects.bash.

shell() { # COMMAND
	npm_config_update_notifier=false GOTMPDIR=$work timeout -k 5 "$limit" bash -c "$1" >"$log" 2>&1 </dev/null
	status=$?
}

# Runs the command that the log names, after the runner has ended and cleaned up.
reproduce() { # NAME FAILURE
	shell "$(sed -n 's/^[ #]*reproduce: //p' "$log" | head -n 1)"
	equal "$1: the reproduce command replays the failure" "$status $(grep -aoFm1 "$2" "$log" | head -n 1)" "1 $2"
}

# Each line of the recipe must be in the docs. DIRECTORY is where the runner starts the test.
recipe() { # NAME PROJECT DIRECTORY FAILURE PREPARATION RECIPE
	local name=$1 commands=$6
	cp -r "$here/projects/$2" "$work/hunt-$name"
	cd "$work/hunt-$name" || exit 1
	[ "$2" != maven ] || { have_maven "$name" && use_maven_repository; } || return 0
	empty "$name: the docs have the recipe" "$(grep -vxFf <(sed 's/^    //' "$top/docs/reference/test-runners.md") <<<"$commands")"
	shell "$5"$'\n'"export RUNS=3; ${commands//-runs 100/-runs 3}"
	equal "$name: a correct test passes a hunt" "$status" 0
	touch flaky
	[ "$2" != maven ] || commands=${commands//-runs 100/-runs 100 -shrink 0} # shrinking would start Maven for minutes
	shell "$commands"
	equal "$name: the hunt finds a flaky test" "$((status != 0)) $(count '^[ #]*reproduce: ')" '1 1'
	cd "$3" || exit 1
	reproduce "$name" "$4"
	cd "$work" || exit 1
}

hunt_recipe() { # NAME
	local order='unexpected order ba' hunt='simrun hunt -until-fail -runs 100 --' program=$1
	# shellcheck disable=SC2016 # the recipe's shell expands it
	local runner='export CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER=$PWD/hunt-runner'
	[ "$1" != go ] || hunt=${hunt/hunt/hunt -accept no-test}
	case $1 in nextest) program='cargo-nextest' ;; surefire) program=mvn ;; esac
	have "hunt with $1" "$program" || return 0
	case $1 in
	go)
		share_go_cache
		recipe go go echo "$order" : "go test -work -exec '$hunt' ./..."
		;;
	cargo)
		empty 'cargo: the docs have the runner' \
			"$(grep -vxFf <(sed 's/^    //' "$top/docs/reference/test-runners.md") "$here/projects/cargo/hunt-runner")"
		recipe cargo cargo . "$order" : "$runner"$'\ncargo test --tests'
		;;
	nextest) recipe nextest cargo . "$order" : "$runner"$'\ncargo nextest run' ;;
	surefire)
		recipe surefire maven . "$order" 'mvn -o -q test-compile' \
			"$hunt mvn -o -q surefire:test -DforkCount=0 -Dtest=ClientsTest"
		;;
	ctest)
		recipe ctest ctest . 'lost an update' : "cmake -B build -DCMAKE_BUILD_TYPE=Debug -DTEST_LAUNCHER='${hunt// /;}'
cmake --build build && ctest --test-dir build --output-on-failure"
		;;
	node) recipe node npm . "$order" : "$hunt node --test test/clients.test.js" ;;
	esac
}
