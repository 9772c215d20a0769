# shellcheck shell=bash disable=SC2154,SC2016
# Runs of 0.8.0 keep its restart delay, its grace period, its pid 1, and its results for sockets and files.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

# Passes if the command fails under the release and passes now, and if the release's run still replays.
corrected() { # NAME ARGUMENT...
	rm -rf .simrun
	run "$old" -seed 1 -faults none "${@:2}"
	ended "$1: the release" 1
	clean "$1: its run replays" "$(replay_complaints "$new" .simrun/seed-1)"
	run "$new" -seed 1 -faults none "${@:2}"
	ended "$1: a new run" 0
}

enter_with processes
corrected 'a crash loop' sh -c 'simrun start db -restart always -- sh -c "echo >>log" & sleep 3; [ "$(wc -l <log)" -lt 10 ]'
corrected 'a second stop' sh -c 'SIMRUN_NODE=db sh -c "trap \"\" TERM; exec sleep 99" & sleep 1
	timeout 1 simrun stop db -grace 1m; timeout 1 simrun stop db -grace 0 || exit 1'
echo '{"nodes": [{"name": "db", "pid1": "program", "cmd": "cat /proc/1/comm >name; kill $$; touch alive; sleep 99"}]}' >pid1.json
corrected 'the role of pid 1' -c pid1.json sh -c 'sleep 1; grep -q sh name && test -e alive'
for guest in socket/udp_edge fd/fd_write_set_id socket/lan_clogged; do
	gcc -D_GNU_SOURCE -I"$top/tests/guest/programs" -pthread -o "${guest#*/}" "$top/tests/guest/programs/$guest.c" || exit 1
done
corrected 'an edge of UDP' ./udp_edge
corrected 'the set-user-ID bit' ./fd_write_set_id
corrected 'a clog' -fault clog:on=driver,call=access,path=/lan-clog,from=peer,to=driver,for=1h ./lan_clogged

# ldd tries the 32-bit linker first, where there is one. That ended a run of the release with an error.
if [ -x /lib/ld-linux.so.2 ]; then
	rm -rf .simrun
	run "$old" -seed 1 -faults none ldd /bin/true
	ended 'ldd: the release' 125
	run "$new" replay .simrun/seed-1
	ended 'ldd: its run replays past the error' 0 'hashes are not compared'
	clean 'ldd: no warning' "$("$new" -faults none ldd /bin/true 2>&1 | grep 32-bit)"
fi
