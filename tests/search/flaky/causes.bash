# shellcheck shell=bash disable=SC2154
# What a find names as its cause: a random choice of Go's runtime, one decision of the scheduler, or nothing.
flaky=(simrun flaky -j 1 -seed 1 -timeout 5m -json "$json")
go_test=(go test -vet=off)

mark() { echo "shelf_test.go:$(grep -n "mark: $1" shelf_test.go | cut -d: -f1)"; }
found() { member "$1" '.finds[0].run_folder'; }
stored() { jq -c "$2" "$(found "$1")/run.json"; } # TEST FILTER

random_choices() {
	exits 1 "Go's random choices" "${flaky[@]}" -runs 80 "${go_test[@]}" -run 'Small|Select|Worker'
	says 'a range' "random order of a map, at the range in shelf.names \($(mark small)\)"
	says 'a select with a nil channel' "chosen by the select in shelf.take \($(mark select)\)"
	says 'a range in another goroutine' "at the range in .* \($(mark worker)\)"
	silent 'nothing else gets the blame' 'preempted|delayed|late|tick|parallel|thread order|unknown'
	for name in Small Select Worker; do
		equal "$name: the run has one forced choice, and no delay" \
			"$(stored "$name" '.config | [(.draws | length), .switches, .sched]')" '[1,null,"fifo"]'
	done
	answers 1 'it replays' '^the same run as recorded$' simrun replay "$(found Small)"
	answers 1 'a second shrink keeps the cause' "at the range in shelf.names" simrun shrink "$(found Small)"
}

# Before Go 1.22, simrun cannot control the seed of its hash function.
large_map() {
	local cause
	cause="at the range in shelf.TestLarge \($(mark large)\)"
	[[ $(go version) =~ go1\.(1[89]|2[01]) ]] && cause+='|depends on random numbers|has not checked all'
	answers 1 'a large map that a library iterates' "$cause" "${flaky[@]}" -runs 40 "${go_test[@]}" -run Large
	silent 'is no race' 'preempted|delayed|runs first'
}

pinned_choice() {
	capture simrun pin "$(found Small)" small.json
	cp shelf_test.go original
	sed -i 's/^\ttotal(stockOf(3))$/\ttotal(stockOf(5))\n\ttime.Sleep(time.Millisecond)/; 2a // Moved.' shelf_test.go
	answers 1 'after an edit, the first run of a retest still fails' 'got ba' simrun retest -runs 1 small.json
	sed -i 's/got != "ab"/len(got) != 2/' shelf_test.go
	exits 0 'the fix passes' simrun retest -runs 6 small.json
	mv original shelf_test.go
	sed 's/"value": *"/&x/' small.json >damaged.json
	answers 125 'a damaged value' "draw 1: expected .* 16 hex digits" simrun retest -runs 1 damaged.json
}

# The runtime of this copy lacks a function that simrun needs.
uncontrolled_choices() {
	capture "${go_test[@]}" -c -o known.test
	LC_ALL=C sed 's/runtime\.sellock/runtime.SELLOCK/g' known.test >other.test
	chmod +x other.test
	# The choice in a second goroutine changes with the schedule, so the failure looks like a race.
	capture simrun -j 1 -seeds 1-200 -until-fail ./other.test -test.run Worker
	capture simrun shrink "$(sed -n 's/^ *run folder: //p' "$out_file" | head -n 1)"
	says 'another runtime is admitted' "simrun cannot control the random choices of Go's maps and selects"
	silent 'and gets no race' 'preempted|delayed|thread order|runs first'
}

one_decision() {
	exits 1 'a test that usually fails' "${flaky[@]}" -runs 40 "${go_test[@]}" -run Load
	says 'names the goroutine that comes too late' "(passing run|delayed|preempted).*shelf_test.go:($(
		late=$(mark late)
		seq -s '|' "${late#*:}" $((${late#*:} + 2))
	))\)"
	silent 'its map is not blamed' 'random'
}

only_the_reported() {
	printf -- '--- FAIL: TestSlow (0.00s)\n    shelf_test.go:1: timed out\nFAIL\n' >job.log
	answers 1 'another failure is listed' '^  ([a-z]+:)? +not the reported failure$' "${flaky[@]}" -runs 42 -failed job.log "${go_test[@]}"
	silent 'but it is not explained' 'needs a slow machine'
}

pool_requests() {
	touch apples.txt pears.txt
	capture simrun -sched fifo -trace calls:calls.jsonl node order.js
	capture simrun -sched fifo -switch "$(jq -r 'select(.call // "" | contains("apples.txt")) |
		"at=step,thread=\(.tid),from=\(.t)ns,hold=5ms"' calls.jsonl)" node order.js
	answers 1 "a race in Node's pool" 'failing run, the [a-z0-9]+ of pears.txt comes first' simrun shrink seed-1
	says 'has both requests' 'passing run, the statx? of apples.txt comes first'
	silent 'and no thread of the pool' 'thread [0-9]'
}

enter causes
if have causes go; then
	random_choices
	pinned_choice
	large_map
	uncontrolled_choices
	one_decision
	only_the_reported
fi
have 'requests of a pool' node && pool_requests
