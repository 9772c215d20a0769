# shellcheck shell=bash disable=SC2154
# Puts the packages into ./node_modules. The date pins their dependencies to versions that run on Debian 12's Node 18.
# npm takes longer than a sample's test, so the result is cached.
install_packages() { # 'PACKAGE...'
	local before=2025-07-01 packages
	local cache=$top/build/cache/npm/${1// /+}-$before
	read -ra packages <<<"$1"
	mkdir -p "$cache" || return
	{
		flock 9 || return
		[ -e "$cache/installed" ] || capture npm install --prefix "$cache" --before "$before" --engine-strict \
			--ignore-scripts --no-audit --no-fund "${packages[@]}" || return
		touch "$cache/installed"
	} 9>"$cache/lock"
	cp -a "$cache/node_modules" .
}
