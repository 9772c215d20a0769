#!/usr/bin/env bash
# The tests of run.sh, inside its virtual machine.
set -u
if [ -z "${SIMRUN_VM-}" ]; then
	echo "$0 starts Docker and changes kernel settings; use tests/host/docker/run.sh" >&2
	exit 1
fi
with=/vm/with
SIMRUN=$with/simrun
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
time_limit=1200
same='^the same run as recorded'

# /usr is read-only, and Docker uses AppArmor only if the parser is in /sbin.
install_packages() {
	local from=$with/packages
	mkdir -p $from/sbin /var/lib/docker && ln -s /run /var/run && rm -rf /etc/docker /etc/containerd &&
		cp -r $from/etc/apparmor* /etc/ && mount -t securityfs securityfs /sys/kernel/security &&
		mount -t overlay -o lowerdir=$from/sbin:$from/usr/sbin:$from/usr/bin:/usr/sbin overlay /usr/sbin &&
		mount -t overlay -o lowerdir=$from/usr/share:/usr/share overlay /usr/share
}

# The machine has no network, so the daemon gets no bridge. Nothing else differs from its defaults.
start_docker() {
	LD_LIBRARY_PATH=$with/packages/lib/x86_64-linux-gnu:$with/packages/usr/lib/x86_64-linux-gnu \
		dockerd --bridge=none --iptables=false --ip6tables=false >dockerd.log 2>&1 &
	grep -q 'API listen on' <(timeout 600 tail -n +1 -f --pid $! dockerd.log) && docker import $with/image.tar tests
}

test_defaults() {
	exits 0 'Docker starts a container' docker run --rm tests sh -c \
		'cat /proc/self/status /proc/self/attr/current; simrun -sandbox namespaces true; echo "status $?"'
	says 'it has a seccomp filter' '^Seccomp:\s2'
	says "it has Docker's AppArmor profile" '^docker-default \(enforce\)'
	says "it has Docker's default capabilities" '^CapEff:\s00000000a80425fb'
	clean 'the sandbox with namespaces is refused there' "$(said '^status 125' 'seccomp')"
}

hashes() { grep -o '"determinism_hash":"[0-9a-f]*"' out; }

test_container() { # NAME ID
	local who=$1 project=$work/$1 inside=(docker exec "$1" simrun) first find
	local sweep=(-seeds 1-3 -j 1 -faults none -epoch 2027-01-01T00:00:00Z -json - ./store)
	local options=(--user "$2:$2" -v "$project:/work" -w /work)
	install -d -o "$2" -g "$2" "$project" && install -o "$2" -g "$2" $with/store "$project/"
	exits 0 "$who: a container with the project" docker run -d --name "$who" "${options[@]}" tests sleep 1d

	answers 0 "$who: doctor passes, with Landlock" '^OK +landlock .*: in use' "${inside[@]}" doctor
	succeeds "$who: three seeds pass" "${inside[@]}" "${sweep[@]}"
	first=$(hashes)
	capture "${inside[@]}" "${sweep[@]}"
	equal "$who: they repeat their hashes" "$(hashes | sort -u | wc -l) $(hashes)" "3 $first"
	capture docker run --rm --cap-add SYS_PTRACE "${options[@]}" tests sh -c "simrun doctor && simrun ${sweep[*]}"
	equal "$who: SYS_PTRACE allows process_vm_readv, and changes no hash" "$(grep -c process_vm_readv out) $(hashes)" "0 ${first:-none}"

	answers 1 "$who: a hunt finds the bug" 'an acknowledged file is lost' \
		"${inside[@]}" hunt -j 1 -runs 20 -until-fail -faults power -shrink 3 -snapshots stats ./store
	says "$who: it uses snapshots" 'snapshots: [1-9][0-9]* of [0-9]+ runs were branches, .* 0 runs repeated'
	find=$(sed -n 's/^ *reproduce: simrun replay //p' out | head -n 1)
	says "$who: it has the plain sandbox" '"sandbox": *"plain"' "$project/$find/run.json"
	answers 1 "$who: the find replays in the container" "$same" "${inside[@]}" replay "$find"
	exits 0 "$who: pack" "${inside[@]}" pack "$find"
	equal "$who: guests have left no file in the project" "$(ls "$project")" store
	rm "$project/store"
	answers 1 "$who: the archive replays outside the container" "$same" simrun replay "$project/$find.tar.zst"
}

# Only Ubuntu's kernels have the restriction that the profile lifts.
test_profile() {
	if [ ! -e /etc/apparmor.d/abi/4.0 ]; then
		skip "simrun's AppArmor profile" 'needs AppArmor 4, as in Debian 13'
		return
	fi
	exits 0 "simrun's AppArmor profile loads" apparmor_parser -r -K "$top/packaging/apparmor/simrun"
	mount --bind $with /usr/local/bin
	answers 0 'it attaches to the installed program' '^simrun \(unconfined\)' /usr/local/bin/simrun start a cat /proc/self/attr/current
	succeeds 'a user has namespaces under it' env -C /tmp setpriv --reuid 1000 --regid 1000 --clear-groups \
		/usr/local/bin/simrun -sandbox namespaces -faults none $with/store
}

if ! { install_packages && start_docker; } >out 2>&1; then
	not_ok 'Docker starts' "$(tail -n 20 out dockerd.log)"
	done_testing
fi
echo "# Linux $(uname -r), Docker $(sed -n 's/.*"Docker daemon".* version=//p' dockerd.log)"
[ $# -gt 0 ] || set -- defaults root user profile
for part; do
	case $part in
	defaults) test_defaults ;;
	root) test_container root 0 ;;
	user)
		echo 1 >/proc/sys/kernel/yama/ptrace_scope || exit 1
		test_container user-with-yama 1000
		;;
	profile) test_profile ;;
	*) not_ok "$part" 'unknown part; expected defaults, root, user or profile' ;;
	esac
done
done_testing
