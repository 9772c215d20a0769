# shellcheck shell=bash disable=SC2154
# The checks that all parts and releases share. $old is the release, and $new the present build.

# Runs FUNCTION BINARY ARGS... for both versions. The outputs must be equal.
alike() { # NAME FUNCTION ARGS...
	equal "$1" "$("$2" "$old" "${@:3}")" "$("$2" "$new" "${@:3}")"
}

# Keeps a file of the release for schemas.bash.
keep_for_schema() { # SCHEMA FILE
	cat "$2" >>"$work/reports/all.$1"
}

# The release records the runs, and the present build replays them. FILTER is true of the results, or the runs test nothing.
recorded() { # NAME FILTER ARGS...
	rm -rf .simrun "$work/reports/runs.json"
	run "$old" -q -keep -json "$work/reports/runs.json" "${@:3}"
	keep_for_schema result "$work/reports/runs.json"
	if ((status > 1)) || ! jq -es "$2" "$work/reports/runs.json" >/dev/null; then
		not_ok "$1: replays" "$RELEASE ended with status $status, and expected is $2"$'\n'"$(tail -n 20 "$out")"
	else
		clean "$1: replays" "$(replay_complaints "$new" .simrun/seed-*)"
	fi
}

# The release writes an archive and a pin file of $find.
store_find() {
	rm -f "$work"/reports/find.*
	run "$old" pack -o "$work/reports/find.tar.zst" "$find"
	run "$old" pin "$find" "$work/reports/find.pin.json"
	keep_for_schema pin "$work/reports/find.pin.json"
	keep_for_schema result "$find/result.json"
}

# The release hunts until a failure, and stores it in every form. Sets $find. FILTER is true of its run.json and
# plan.json, or the find tests nothing.
hunted() { # NAME FILTER ARGS...
	run "$old" hunt -q -until-fail -runs 200 "${@:3}"
	find=$(sed -n 's/^reproduce: .* replay //p' "$out" | tail -n 1)
	equal "$1: the release finds the bug" "$(jq -s "$2" "$find/run.json" "$find/plan.json")" true
	store_find
}

# The same for simrun flaky. TEXT is in the find's report.
found_flaky() { # NAME TEXT ARGS...
	run "$old" flaky -timeout 5m -json "$work/reports/tests.json" "${@:3}"
	ended "$1: the release finds it" 1 "$2"
	keep_for_schema flaky "$work/reports/tests.json"
	find=$(jq -rs 'map(.finds[]?)[0].run_folder' "$work/reports/tests.json")
	store_find
}

opens() { # NAME
	local hash
	rm -f "$work"/reports/again.*
	hash=$(jq -r .determinism_hash "$find/result.json")
	clean "$1: replays" "$(replay_complaints "$new" "$find")"
	run "$new" replay "$work/reports/find.tar.zst"
	ended "$1: its archive replays" 1
	equal "$1: to the same hash" "$(last_hash)" "$hash"
	run "$new" retest -runs 3 "$work/reports/find.pin.json"
	ended "$1: its pin file still fails" 1 'FAIL'
	[[ -z ${opened-} || -n ${EVERY_FIND-} ]] || return 0
	opened=1
	run "$new" retest -runs 3 "$find"
	ended "$1: its run directory still fails" 1 'FAIL'
	run "$new" pin -f "$find" "$work/reports/again.pin.json"
	run "$new" retest -runs 1 "$work/reports/again.pin.json"
	ended "$1: a new pin file of it fails" 1 'FAIL'
	run "$new" pack -o "$work/reports/again.tar.zst" "$find"
	run "$new" replay "$work/reports/again.tar.zst"
	equal "$1: a new archive of it replays" "$(last_hash)" "$hash"
	run "$new" export -html -o - "$find"
	ended "$1: it is exported" 0 "$hash"
	run "$new" shrink -q "$find"
	equal "$1: it shrinks to the same class" "$(jq -r .class "$find.shrunk/result.json")" "$(jq -r .class "$find/result.json")"
}

# The present build finds the failure again, and accepts it by the release's pin file.
accepted() { # NAME TEXT COMMAND ARGS...
	rm -rf "$work/known" && mkdir "$work/known" && cp "$work/reports/find.pin.json" "$work/known"
	run "$new" "$3" -known "$work/known" "${@:4}"
	ended "$1: -known accepts it" 0 "$2"
}

# With the release's corpus, a search of two runs fails that passes without it.
continues() { # NAME CORPUS COMMAND ARGS...
	local seed search=("$new" "$3" -v -runs 2 -shrink 0 -timeout 5m)
	for seed in {2..30}; do
		run "${search[@]}" -seed "$seed" "${@:4}"
		[ "$status" = 1 ] || break
	done
	ended "$1: a short search misses it" 0
	run "${search[@]}" -seed "$seed" -corpus "$2" "${@:4}"
	ended "$1: with the release's corpus, that search finds it" 1 'reproduce: '
}

# Prints how many records of a corpus a later release reads. What a hunt has tried counts only within one release.
count_records() { # CORPUS
	find "$1" -mindepth 2 -maxdepth 2 -name '*.json' ! -name 'tried-*' | wc -l
}
