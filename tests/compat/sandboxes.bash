# shellcheck shell=bash disable=SC2154,SC2016
# What a release stored in one sandbox opens in both.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

for stored_in in plain namespaces; do
	enter_with "sandbox-$stored_in" kvlog/.
	SIMRUN_SANDBOX=$stored_in recorded "$stored_in: stock programs" "all(.verdict == \"pass\")" sh -ec 'id; stat . /usr
		mkdir -p a/b; cp cluster.sh a/b; mv a c; ln -s c d; tar cf - c | cksum; rm -r c server; ls -li'
	cat >unsynced.sh <<'END'
echo old >data && sync
saved=$(SIMRUN_NODE=n sh -c 'echo new >>data && echo saved && sleep 3' | wc -l)
[ "$(grep -ac new data)" -ge "$saved" ]
END
	SIMRUN_SANDBOX=$stored_in hunted "$stored_in: a power loss" \
		"(.[0].config.sandbox // \"namespaces\") == \"$stored_in\" and (.[1].faults | length > 0)" \
		-j 1 -faults power sh unsynced.sh
	for opened_in in plain namespaces; do
		# shellcheck disable=SC2034 # for opens()
		[ "$stored_in" != plain ] || opened=
		SIMRUN_SANDBOX=$opened_in opens "a find of $stored_in, in $opened_in"
	done
done
