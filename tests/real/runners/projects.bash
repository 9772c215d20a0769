# shellcheck shell=bash disable=SC2154 # variables of run.sh
# Each project of projects/ has a test that listens on a socket. The test is flaky if the file `flaky` exists.

# shellcheck disable=SC2034 # for sim
limit=3000

# RAN matches the line that the runner prints once if the tests ran and passed.
project() { # NAME RAN COMMAND...
	local name=$1 ran=$2 seeds=2
	shift 2
	have "$*" "$1" || return 0
	cp -r "$here/projects/$name" "$work/$name"
	cd "$work/$name" || exit 1
	if [ "$name" = cargo ]; then
		sim "$@"
		equal "$*: builds and runs in the simulation" "$status $(count "$ran")" '0 1'
	fi
	# As a user would have: this builds the project and fills the caches, go's cache of test results too.
	if npm_config_update_notifier=false "$private_net" timeout -k 5 600 "$@" >"$log" 2>&1 </dev/null; then
		ok "$*: passes natively"
	else
		not_ok "$*: passes natively" <"$log"
	fi

	sim -v -seeds "1-$seeds" "$@"
	equal "$*: passes $seeds seeds" "$status $(count '^PASS seed')" "0 $seeds"
	equal "$*: runs the tests in every seed" "$(count "$ran")" "$seeds"
	sim -check "$@"
	equal "$*: is deterministic" "$status" 0

	touch flaky
	sim -v -seeds 1-20 -until-fail "$@"
	equal "$*: a flaky test is found" "$status $(grep -aom1 'unexpected order ba' "$log")" '1 unexpected order ba'
	cd "$work" || exit 1
}

# The default of GOFLAGS names a flag that only go test has.
other_go_commands() {
	command -v go >/dev/null || return 0
	mkdir "$work/hello"
	cd "$work/hello" || exit 1
	echo 'module hello' >go.mod
	printf 'package main\n\nfunc main() { println("hello") }\n' >main.go
	sim sh -ec 'go build .; go vet .; go list .; go mod tidy; go run .'
	equal 'go build, vet, list, mod and run work' "$status $(count '^hello$')" '0 2'
	cd "$work" || exit 1
}

[ $# -gt 0 ] || set -- go pytest cargo npm
for name; do
	case $name in
	go)
		share_go_cache
		project go 'ok .*runners/echo.*[0-9]s$' go test ./...
		other_go_commands
		;;
	pytest) project pytest '= 2 passed' pytest -n 2 ;;
	cargo) project cargo 'two_clients \.\.\. ok' cargo test ;;
	npm) project npm ' pass 1$' npm test ;;
	*) not_ok "$name" 'no such project' ;;
	esac
done
