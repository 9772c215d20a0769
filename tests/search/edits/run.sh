#!/usr/bin/env bash
# The pins of four finds after six ordinary edits each, and a seventh for that of a test. A pin must fail, unless a hunt of
# as many runs misses the bug too, and it must pass after the fix. Usage: run.sh [FIND...]
# shellcheck disable=SC2016,SC2317 # the edits are scripts of sed, and functions are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires edits cc go sqlite3
out_file=$work/out
runs=100
declare -A edit

# Each function below copies a project here. It sets the arguments of its hunt, its build, and each edit as FILE SCRIPT.

kvlog() { # BUG
	cp "$top/examples/kvlog"/{*.c,cluster.sh} "$top"/examples/lib/*.h .
	arguments=(-env "BUG=$1" -model append -faults driver ./cluster.sh)
	edit=([log]='server.c /^static void handle(/{n;s/$/ fprintf(stderr, "request: %s\\n", line);/}'
		[rename]='server.c s|%s/log|%s/journal|'
		[work]='cluster.sh s/\$n 20/$n 35/'
		[timeout]='client.c s/timeout_ms = /&3 * /g'
		[long-timeout]='client.c s/timeout_ms = /&30 * /g'
		[fix]='net.h s/return v ? atoi(v) : 0/return 0/')
	build() {
		local source
		for source in *.c; do cc -D_GNU_SOURCE -g -I"$top/sdk/c" -o "${source%.c}" "$source" "$work/sdk.o" || return; done
	}
}

sqlite() {
	cp "$top/examples/first/commit.sh" .
	arguments=(./commit.sh)
	edit=([log]='commit.sh s/^    sqlite3/    echo "row $n" >>inserts.log\n&/'
		[rename]='commit.sh s/test.db/orders.sqlite/'
		[work]='commit.sh s/create table t(n)/&; create index by_n on t(n)/;s/1 2 3/1 2 3 4 5/'
		[timeout]='commit.sh s/sleep 1/sleep 0.2/'
		[long-timeout]='commit.sh s/sleep 1/sleep 30/'
		[fix]='commit.sh s/"insert/"pragma synchronous=extra; insert/')
}

bank() {
	cp "$top/examples/flaky/c/bank.c" .
	arguments=(./bank)
	edit=([log]='bank.c s/^\tstruct teller \*t = arg;/&\n\tputs("open");/'
		[rename]='bank.c s/deposit/pay_in/;s/serve/work/'
		[work]='bank.c s/CUSTOMERS 3/CUSTOMERS 4/'
		[timeout]='bank.c s/^\tsetvbuf.*/&\n\tnanosleep(\&(struct timespec){1, 0}, NULL);/'
		[long-timeout]='bank.c s/^\tsetvbuf.*/&\n\tnanosleep(\&(struct timespec){30, 0}, NULL);/'
		[fix]='bank.c 1i#define FIXED')
	build() { cc -O1 -g -o bank bank.c -pthread; }
}

# Regrouping alone would leave the stored plan failing, so that edit also lengthens the timeout.
pay() {
	cp "$work/bank-server" bank && cp "$top/tests/search/edits/pay_test.go" .
	# The bank cannot restart.
	arguments=(-dependency bank -faults '-crash,-stop'
		sh -c 'SIMRUN_NODE=bank ./bank serve & sleep 0.1; simrun setup-complete; "$@"' sh ./pay.test)
	edit=([log]='pay_test.go s/^\t\trequest, _/\t\tprintln("sending", method)\n&/'
		[rename]='pay_test.go s/"POST"/"PUT"/'
		[work]='pay_test.go s/^\tcall("POST"/\tcall("GET", "\/")\n&/'
		[timeout]='pay_test.go s/Timeout: 1/Timeout: 3/'
		[long-timeout]='pay_test.go s/Timeout: 1/Timeout: 300/'
		[regroup]='pay_test.go s/Timeout: 1/Timeout: 300/;s/^func TestCharge.*/func TestPayments(t *testing.T) { t.Run("charge", charge) }\nfunc charge(t *testing.T) {/'
		[fix]='pay_test.go s|"/0"|"/7"|')
	build() { CGO_ENABLED=0 go test -vet=off -c -o pay.test pay_test.go; }
}

# Changes to a new checkout with the edit.
apply() { # EDIT
	cp -a "$work/$name/found" "$work/$name/$1" && cd "$work/$name/$1" || return
	with_path=()
	if [ "$1" = PATH ]; then
		with_path=(env "PATH=/opt/tools/bin:/home/ci/.local/bin:$PATH")
		return
	fi
	local file=${edit[$1]%% *}
	sed -i "${edit[$1]#* }" "$file" && ! cmp -s "$file" "../found/$file" && build
}

after_edit() { # EDIT
	local test="$name fails after the edit '$1'" status=0
	apply "$1" || { not_ok "$test" 'the edit changes nothing, or does not build'; return; }
	capture "${with_path[@]}" simrun retest -runs $runs -until-fail pin.json || status=$?
	sed -n '/^\(PASS\|FAIL\|warning\)/s/^/# /p' "$out_file"
	if [ $status != 0 ]; then
		says "$test" 'in the same way'
	else
		succeeds "$name passes after the edit '$1', and so does a hunt" \
			"${with_path[@]}" simrun hunt -j 1 -runs $runs -until-fail -shrink 0 "${arguments[@]}"
	fi
}

cc -c -D_GNU_SOURCE -o "$work/sdk.o" "$top/sdk/c/simrun.c"
cc -O1 -o "$work/bank-server" "$top/tests/faults/answers/bank.c"
[ $# != 0 ] || set -- kvlog-2 sqlite bank pay
for name; do
	mkdir -p "$work/$name/found" && cd "$work/$name/found" || exit 1
	build() { :; }
	edit=()
	"${name%%-*}" "${name#*-}"
	build
	exits 1 "$name is found" simrun hunt -j 1 -runs 2000 -until-fail "${arguments[@]}"
	answers 0 "$name is pinned" '^wrote' simrun pin "$(sed -n 's/^reproduce: .* replay //p' "$out_file" | head -n 1)" pin.json
	[ -e pin.json ] || continue
	jq -r '"# " + .faults[]' pin.json
	rm -r .simrun
	for kind in log PATH rename work timeout long-timeout ${edit[regroup]+regroup}; do after_edit "$kind"; done
	apply fix || not_ok "$name is fixed" 'the edit changes nothing, or does not build'
	succeeds "$name passes after its fix" simrun retest -runs 30 pin.json
	sed 's/^/# /' "$out_file"
done
done_testing
