#!/bin/sh
# Shows that each bug is real, without a search. The store is built with a tiny threshold, and gets one run with the
# faults that expose the bug. That run must fail with the bug and pass without it. simrun must be on the PATH.
source=$(realpath "$(dirname "$0")")
work=$(mktemp -d) || exit
trap 'rm -rf "$work"' EXIT
cd "$work" && mkdir bin || exit
# The load is denser than that of test.sh, so that one run is enough.
sed 's/-for 5s/& -rate 200 -keys 100/' "$source/test.sh" >test.sh && chmod +x test.sh || exit
result=0

check() { # BUG THRESHOLDS OPTION...
	bug=$1 thresholds=$2
	shift 2
	# shellcheck disable=SC2086 # The thresholds are several words.
	cc -g -O1 $thresholds -o bin/correct "$source/store.c" &&
		cc -g -O1 $thresholds -DBUG_"$(echo "$bug" | tr '[:lower:]' '[:upper:]')" -o "bin/$bug" "$source/store.c" || exit
	simrun -seed 1 -faults none "$@" ./test.sh "$bug" >bug.log 2>&1
	with_bug=$?
	simrun -seed 1 -faults none "$@" ./test.sh correct >correct.log 2>&1
	without_bug=$?
	if [ $with_bug = 1 ] && [ $without_bug = 0 ]; then
		echo "ok $bug: $(grep -m 1 '^FAIL' bug.log)"
	else
		echo "not ok $bug: status $with_bug with the bug, and $without_bug without it"
		tail bug.log correct.log
		result=1
	fi
}

check rotation -DSEGMENT_BYTES=4096 -fault power:node=db,event=faults_end,policy=all-lost
check replay -DREPLAY_BYTES=4096 -fault crash:node=db,event=faults_end
check index -DINDEX_BUCKETS=32
check compaction '-DSEGMENT_BYTES=262144 -DCOMPACT_SEGMENTS=1'
check checkpoint -DCHECKPOINT_MS=3000 -fault disk-error:node=db,call=write,path=checkpoint.tmp,when=1 \
	-fault crash:node=db,at=4500ms
check cleanup '-DSEGMENT_BYTES=1024 -DCLEANUP_MS=1000' -fault crash:node=db,event=faults_end
exit $result
