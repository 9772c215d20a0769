# shellcheck shell=bash
# shellcheck disable=SC2154 # the variables are run.sh's
# Mount tables for tests/host/sandbox/run.sh. Each table_NAME builds one in the current directory and lists in `places` the
# directories that guests are to change.

# populate DIR...: what changes.c expects.
populate() {
	local dir name
	for dir; do
		mkdir -p "$dir"/{empty,full,old/sub}
		for name in append overwrite protected truncate chmod times unlink rename replace link left right held mapped \
			full/file old/sub/file; do
			printf %s "$name" >"$dir/$name"
		done
		chmod 444 "$dir/protected"
		ln -s append "$dir/symlink"
		mkfifo "$dir/fifo"
		places+=("$dir")
	done
}

volume() { # DIR [OPTIONS]
	mkdir -p "$1"
	mount -t tmpfs -o "mode=755${2:+,$2}" volume "$1"
}

give_away() { chown -R "$owner" "$@"; }

table_plain() {
	populate project
	give_away .
}

table_nested() {
	volume a/b/one
	volume a/b/one/c/two
	populate . a a/b a/b/one a/b/one/c a/b/one/c/two a/beside
	give_away .
}

table_flags() {
	volume locked nosuid,nodev,noatime
	volume strict strictatime,nodiratime
	volume noexec noexec
	mkdir ramfs source bound
	mount -t ramfs -o mode=755 ramfs ramfs
	mount --bind source bound
	populate locked strict ramfs bound
	give_away .
}

table_covered() {
	volume stacked
	volume stacked/inner
	echo covered >stacked/lower-file
	volume stacked
	volume parent/child
	volume parent
	mkdir stacked/inner parent/child
	populate stacked stacked/inner parent parent/child
	give_away .
}

table_names() {
	local name long
	printf -v long '%0200d/' {1..12}
	for name in 'with space' 'a,b' 'a:b' 'a\040b' $'tab\tand\nline' 'upperdir=x' "${long}end"; do
		volume "$name"
		populate "$name"
	done
	give_away .
}

# As /etc/hosts in a container.
table_files() {
	local name
	populate etc
	mkdir sources
	for name in append overwrite truncate chmod times unlink held mapped protected; do
		cp -p "etc/$name" sources
		echo covered >"etc/$name"
		mount --bind "sources/$name" "etc/$name"
	done
	give_away .
}

# The tables below need several user ids.

table_unlistable() {
	volume homes/me
	volume closed/mount
	populate homes/me closed/mount
	give_away homes/me closed/mount
	chmod 711 homes
	chmod 700 closed
}

table_groups() {
	populate group lib/deep/mine shared
	chown -R "${owner%:*}:$group" group
	give_away lib/deep/mine
	chown -R "0:$group" shared
	chmod -R g+w shared
}

table_owners() {
	table_groups
	populate roots
}

table_owners_rebuilt() {
	table_owners
	volume group/mount
	volume shared/mount
	volume roots/mount
}

table_read_only() {
	volume ro
	populate ro
	give_away .
	mount -o remount,bind,ro ro
}
