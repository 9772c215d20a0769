# shellcheck shell=bash disable=SC2154
# The present build has the options and MCP tools of every release. The lists are committed, so this builds nothing.
enter options
broken() { python3 "$here/interface.py" check "$simrun" "$1"; }

mapfile -t lists < <(awk -v here="$here" '!/^#/ { print here "/interfaces/" $2 ".txt" }' "$top/tools/releases.tsv")
sort -u "${lists[@]}" >released.txt || exit 1
equal 'of all released options and MCP tools, only those that had no effect are refused' \
	"$(broken released.txt | sed "s/: simrun: option '[^']*' does not apply to .*//")" "$(grep -v '^#' "$here/refused.txt" | sort)"

cat >wrong.txt <<'END'
option hunt -no-such-option
option hunt -runs
option hunt -keep N
option hunt -disk ext4|fat
option replay -seeds A-B,C
tool simrun_none requires
tool simrun_replay requires
argument simrun_hunt none string
argument simrun_hunt runs string
END
equal 'the check sees each kind of break' "$(broken wrong.txt | cut -d: -f1)" "$(<wrong.txt)"
