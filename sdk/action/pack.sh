#!/usr/bin/env bash
# Packs each failure of the hunt into its results directory, as an archive that replays on another machine.
# The directory is uploaded only if this script reaches its end.
set -euo pipefail
shopt -s lastpipe # mapfile at the end of a pipeline sets this shell's variables

runs=() undecided=()
if [ -f "$HUNT_RESULTS/runs.jsonl" ]; then
	{
		jq -r 'select(.verdict != "pass" and .verdict != "inconclusive") | .run_folder // empty' "$HUNT_RESULTS/runs.jsonl"
		# A run with several symptoms has a further directory for each find.
		sed -En 's|^reproduce: simrun replay (\.simrun/hunt-[0-9.-]+)$|\1|p' "$HUNT_RESULTS/hunt.log"
	} | sort -u | mapfile -t runs
	jq -r 'select(.verdict == "inconclusive" or .run == 1) | .run_folder // empty' "$HUNT_RESULTS/runs.jsonl" | mapfile -t undecided
fi

if [ "${HUNT_PUBLIC-}" = false ]; then
	for run in "${runs[@]}"; do
		if ! simrun pack -o "$HUNT_RESULTS/${run##*/}.tar.zst" "$run"; then
			echo "::warning::cannot pack $run; the artifact has its run directory instead"
			cp -r "$run" "$HUNT_RESULTS/"
		fi
	done
elif [[ $(simrun pack -h) != *' -public '* ]]; then
	echo "::warning::this simrun cannot leave out secrets, so nothing is uploaded; upgrade it, or set public: false"
	exit 0
else
	for run in "${runs[@]}"; do
		simrun pack -mask "$HUNT_RESULTS" "$run"
		simrun pack -public -o "$HUNT_RESULTS/${run##*/}.tar.zst" "$run" ||
			echo "::warning::cannot pack $run; the artifact lacks it"
	done
	# The report has the pages of these runs too.
	for run in "${undecided[@]}"; do
		simrun pack -mask "$HUNT_RESULTS" "$run"
	done
	# simrun finds the secrets of the command line in HUNT_COMMAND and HUNT_OPTIONS.
	[ ${#runs[@]} != 0 ] || simrun pack -mask "$HUNT_RESULTS"
fi
echo ready=true >>"$GITHUB_OUTPUT"
