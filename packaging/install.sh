#!/usr/bin/env bash
# Installs or removes simrun's files.
#
#   install.sh install DESTDIR PREFIX     copy the files, list them in a manifest, and remove those of an earlier version
#   install.sh uninstall DESTDIR PREFIX   remove the files of the manifest
#   install.sh stage DESTDIR PREFIX       only copy the files, for a package or an archive
#
# LIB_SUBDIR and ZSH_SUBDIR are the directories for the C library and the zsh completion, relative to PREFIX.
# shellcheck source=packaging/common.bash
. packaging/common.bash
action=$1 prefix=$3 root=$2$3
lib=${LIB_SUBDIR:-lib}
manifest=share/simrun/installed-files

# A checkout can hold build products and run directories, so git says which files are sources.
sources() { # PATH...
	if [ -e .git ] && command -v git >/dev/null; then
		git -c safe.directory="$(pwd -P)" -c core.quotePath=false ls-files -- "$@"
	else
		find "$@" \( -name .simrun -o -name __pycache__ -o -name '*.egg-info' -o -name build \) -prune -o ! -type d -print |
			sort
	fi
}

# Prints "DESTINATION<tab>SOURCE" for each file.
files() {
	local file
	printf '%s\t%s\n' \
		bin/simrun "$B/simrun" \
		share/simrun/apparmor/simrun packaging/apparmor/simrun \
		include/simrun.h sdk/c/simrun.h \
		include/simrun/model.h checker/model/model.h \
		"$lib/libsimrun.a" "$B/sdk/libsimrun.a" \
		"$lib/pkgconfig/simrun.pc" packaging/simrun.pc.in \
		share/bash-completion/completions/simrun "$B/completion.bash" \
		"${ZSH_SUBDIR:-share/zsh/site-functions}/_simrun" "$B/completion.zsh" \
		share/fish/vendor_completions.d/simrun.fish "$B/completion.fish"
	for file in ${SCHEMAS:?}; do printf '%s\t%s\n' "share/simrun/schemas/${file##*/}" "$file"; done
	sources sdk docs examples ./*.md LICENSE | while IFS= read -r file; do
		file=${file#./}
		[ -e "$file" ] || continue
		case $file in
		# The program embeds sdk/antithesis, and the SDKs' own tests need the source tree.
		sdk/antithesis/* | sdk/golden.txt | sdk/*_test.go | sdk/*/tests/* | */.gitignore) ;;
		sdk/*) printf '%s\t%s\n' "share/simrun/${file#sdk/}" "$file" ;;
		examples/*/check.sh | examples/*/soak.sh | examples/*/demo.sh | examples/systems/*.sh) ;;
		docs/*.[1-9]) printf '%s\t%s\n' "share/man/man${file##*.}/${file##*/}" "$file" ;;
		*) printf '%s\t%s\n' "share/doc/simrun/$file" "$file" ;;
		esac
	done
}

copy_files() { # LIST
	local to from mode template
	while IFS=$'\t' read -r to from; do
		[ -d "$root/${to%/*}" ] || mkdir -p "$root/${to%/*}"
		if [ "$from" = packaging/simrun.pc.in ]; then
			template=$(<"$from")
			template=${template//@LIB@/"$lib"}
			template=${template//@VERSION@/"$VERSION"}
			rm -f "$root/$to"
			echo "${template//@PREFIX@/"${prefix// /\\ }"}" >"$root/$to"
		else
			mode=644
			[ ! -x "$from" ] || mode=755
			install -T -m $mode "$from" "$root/$to"
		fi
	done <<<"$1"
	sources . | ROOT=$root awk -f packaging/links.awk <(echo "$1") -
}

# Removes the files named on standard input, and then simrun's own directories if they are empty.
remove_files() {
	local file dir
	while IFS= read -r file; do
		[[ -n $file && /$file/ != */../* ]] || die "$root/$manifest: invalid entry '$file'; remove that line"
		printf '%s\0' "$root/$file"
	done | xargs -0 -r rm -f --
	for dir in "$root"/{include,share,share/doc}/simrun; do
		[ ! -d "$dir" ] || find "$dir" -type d -empty -delete
	done
}

list=$(files)
names=$(cut -f1 <<<"$list" | sort)
case $action in
stage) copy_files "$list" ;;
install)
	[[ $prefix = /* || -z $prefix ]] || die "PREFIX '$prefix' is not an absolute path; expected e.g. PREFIX=\"\$HOME/.local\""
	[ ! -f "$root/$manifest" ] || sort "$root/$manifest" | comm -23 - <(echo "$names") | remove_files
	# The manifest comes first, so that uninstall also removes an interrupted installation.
	{ mkdir -p "$root/${manifest%/*}" && echo "$names" >"$root/$manifest"; } 2>/dev/null ||
		die "cannot write to $root; use sudo, or PREFIX=\"\$HOME/.local\""
	copy_files "$list"
	echo "installed simrun in $root"
	;;
uninstall)
	[ -e "$root/$manifest" ] || [ -e "$root/bin/simrun" ] || die "simrun is not installed in $root; give the PREFIX of make install"
	[ -w "$root/share/simrun" ] || [ -w "$root/bin" ] || die "cannot write to $root; use sudo"
	if [ -f "$root/$manifest" ]; then
		names=$(<"$root/$manifest")
	elif dpkg-query -S "$root/bin/simrun" >/dev/null 2>&1; then
		die "$root/bin/simrun belongs to a package; use apt-get remove simrun"
	fi
	# Release 0.1.0 wrote no manifest. Its files are among today's, but for one.
	printf '%s\n' "$names" share/simrun/go/wire_test.go | remove_files
	echo "$manifest" | remove_files
	echo "removed simrun from $root"
	;;
*) die "unknown action '$action'; expected install, uninstall or stage" ;;
esac
