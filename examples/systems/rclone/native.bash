# shellcheck shell=bash
# Two synchronized folders, and bisync with the options that its manual recommends against interruptions.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"

export RCLONE_CONFIG=/dev/null RCLONE_CACHE_DIR=$dir/cache
bisync=("$here/build/conda/bin/rclone" bisync one two --workdir state --resilient --recover --max-lock 2m --color never)
mkdir one two
echo text | tee one/{a,b,c} >/dev/null
"${bisync[@]}" --resync

keeps_failing() { # MESSAGE
	for _ in 1 2; do
		! "${bisync[@]}" 2>log || return 1
		grep "$1" log
	done
}
