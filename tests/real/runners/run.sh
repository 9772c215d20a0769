#!/usr/bin/env bash
# Test runners under simrun with no options.
#
#   run.sh                  environment defaults, ETXTBSY and the node rule
#   run.sh names            the names of guessed nodes, and nodes that start nodes
#   run.sh long [NAME...]   go, pytest, cargo and npm: two seeds each, and a flaky test
#   run.sh hunt [NAME...]   hunts from runners: marker (pytest's), pytest, go, cargo, ctest, node and action; also
#                           surefire, nextest, actionlint
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/maven.bash
. "$top/tests/lib/maven.bash"
here=$top/tests/real/runners
cd "$work" || exit 1
# Guests get HOME but no variable that moves a cache, so the runners' caches need a home of their own.
mkdir home
[ ! -d "$HOME/.rustup" ] || ln -s "$HOME/.rustup" home/.rustup
outer_home=$HOME
HOME=$work/home

# Links Go's build cache into that home, because compiling the standard library again takes a minute.
share_go_cache() {
	local cache
	cache=$(HOME=$outer_home go env GOCACHE 2>/dev/null)
	[ ! -d "$cache" ] || { mkdir -p "$HOME/.cache" && ln -sfn "$cache" "$HOME/.cache/go-build"; }
}

# Runs simrun with its output in $log and its exit status in $status.
log=$work/log out_file=$work/log
sim() { # ARG...
	timeout -k 5 "${limit:-120}" "$simrun" "$@" >"$log" 2>&1 </dev/null
	status=$?
}

count() { # REGEX
	grep -acE -e "$1" "$log"
}

mode=${1:-quick}
shift
case $mode in
quick)
	# shellcheck source=tests/real/runners/environment.bash
	. "$here/environment.bash"
	# shellcheck source=tests/real/runners/busy_text.bash
	. "$here/busy_text.bash"
	# shellcheck source=tests/real/runners/node_rule.bash
	. "$here/node_rule.bash"
	;;
names)
	# shellcheck source=tests/real/runners/node_names.bash
	. "$here/node_names.bash"
	;;
long)
	# shellcheck source=tests/real/runners/projects.bash
	. "$here/projects.bash"
	;;
hunt)
	# shellcheck source=tests/real/runners/recipes.bash
	. "$here/recipes.bash"
	# shellcheck source=tests/real/runners/plugin.bash
	. "$here/plugin.bash"
	# shellcheck source=tests/real/runners/action.bash
	. "$here/action.bash"
	PATH=$work/bin:$PATH limit=1800
	[ $# -gt 0 ] || set -- marker pytest go cargo ctest node action
	for name; do
		case $name in
		marker) pytest_marker ;;
		pytest) pytest_plugin ;;
		go | cargo | nextest | surefire | ctest | node) hunt_recipe "$name" ;;
		action) action_example && action_jobs ;;
		actionlint) action_lint ;;
		*) not_ok "$name" 'no such recipe' ;;
		esac
	done
	;;
*)
	echo "usage: $0 [long|hunt [NAME...]]" >&2
	exit 2
	;;
esac
done_testing
