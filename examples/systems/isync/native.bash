# shellcheck shell=bash
# mbsync between the Maildirs far/ and disk/near/.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"

mbsync=("$here/build/usr/bin/mbsync" -c cfg mail)
deliver() { printf 'Subject: %s\n\nText.\n' "$1" >"far/cur/$1:2,"; }

first_sync() {
	mkdir -p {far,disk/near}/{cur,new,tmp}
	printf '%s\n' 'MaildirStore far' "Inbox $dir/far" '' 'MaildirStore near' "Inbox $dir/disk/near" '' \
		'Channel mail' 'Far :far:' 'Near :near:' 'Expunge Both' 'SyncState *' >cfg
	deliver old
	"${mbsync[@]}"
}

kill_at() { # SYSCALL FILE
	! strace -o trace -P "$dir/disk/near/$2" -e "inject=$1:signal=KILL" "${mbsync[@]}"
}
