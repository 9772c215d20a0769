# shellcheck shell=bash disable=SC2154
# Installation from source, and the commit that a build names.

test_commit() {
	have commit git jq || return
	local repo=$work/small id recorded
	make_repository "$repo" ./packaging ./.gitattributes
	id=$(in_git "$repo" rev-parse HEAD)
	commit_of() { "$1/packaging/commit.sh" | cut -d' ' -f1; }
	touch "$repo/untracked"
	equal 'commit: a checkout' "$(commit_of "$repo")" "$id"
	in_git "$repo" archive --prefix=unpacked/ HEAD | tar -C "$repo" -x
	echo >>"$repo/.gitattributes"
	equal 'commit: a checkout with changes' "$(commit_of "$repo")" "$id.dirty"
	in_git "$repo" commit -q -a -m later
	equal 'commit: a source archive inside another repository' "$(commit_of "$repo/unpacked")" "$id"
	cp "$repo/packaging/archived-commit" "$repo/unpacked/packaging"
	clean 'commit: a plain copy names none' "$("$repo/unpacked/packaging/commit.sh")"

	run "$simrun" -keep -faults none true
	recorded=$(jq -r '.version + (.commit // "" | sub("^(?<short>.{12})[0-9a-f]*"; "+g\(.short)"))' .simrun/seed-1/run.json)
	equal '-version is one line of two words, with the commit of run.json' "$("$simrun" -version)" "simrun $recorded"
}

test_prefix() {
	local prefix="$work/a prefix" file
	mkdir -p "$prefix/share/simrun/go" "$prefix/bin"
	touch "$prefix/bin/other" "$prefix/share/simrun/go/removed.go"
	echo share/simrun/go/removed.go >"$prefix/share/simrun/installed-files"
	run_make install PREFIX="$prefix"
	ended_with 'make install' 0
	clean 'install: the program, the manuals, the docs and the SDKs' "$(
		for file in bin/simrun share/man/man{1/simrun.1,5/simrun-config.5} \
			share/doc/simrun/{README.md,docs/guides/install.md} \
			share/simrun/schemas/{config,pin,result}.schema.json \
			include/simrun{.h,/model.h} lib/{libsimrun.a,pkgconfig/simrun.pc}; do
			[ -s "$prefix/$file" ] || echo "no $file"
		done
		for file in "$top"/sdk/*/; do
			[[ $file = */antithesis/ ]] || [ -d "$prefix/share/simrun/${file#"$top"/sdk/}" ] || echo "no $file"
		done
	)"
	have 'install: links' python3 &&
		clean 'install: links lead to installed pages, and so do the names in messages and manuals' \
			"$("$top/tools/doc_paths.py" --installed "$prefix")"
	clean 'install: the files of an earlier version are gone' "$(find "$prefix" -name removed.go)"
	run_make uninstall PREFIX="$prefix"
	equal 'uninstall: only foreign files stay' "$(find "$prefix" -mindepth 1 ! -type d -o -name 'simrun*')" "$prefix/bin/other"
	run_make uninstall PREFIX="$prefix"
	ended_with 'uninstall: a prefix without simrun' 2 'simrun is not installed in'
}

# Sets $repo to a repository of all sources, and $id to its commit.
full_repository() {
	repo=$work/repository
	[ -d "$repo" ] || make_repository "$repo" .
	id=$(in_git "$repo" rev-parse HEAD)
}

test_dist() {
	have dist git || return
	local repo id archive
	full_repository
	MAKEFLAGS='' run make -s -C "$repo" dist
	ended_with 'make dist' 0 "+g${id:0:12}.tar.gz"
	archive=$repo/$(tail -n 1 "$out")
	mkdir source && tar -C source --strip-components=1 -xf "$archive"
	equal 'dist: it holds every source' "$(find source ! -type d -printf '%P\n' | sort)" "$(in_git "$repo" ls-files | sort)"
	MAKEFLAGS='' run make -s -C source build/commit.o
	run grep -c "$id" source/build/commit.o
	ended_with 'dist: a build of it names the commit' 0
	MAKEFLAGS='' run make -s -C source dist
	ended_with 'dist: refused without git' 2 'needs a git checkout'
}

test_clone() {
	have clone git jq || return
	local repo id clone=$work/clone prefix=$work/from-clone first
	full_repository
	git clone -q "file://$repo" "$clone"
	build() { MAKEFLAGS='' run make --no-print-directory -C "$clone" -j "${JOBS:-$(nproc)}" CFLAGS=-O0 "$@"; }
	build install PREFIX="$prefix"
	ended_with 'clone: make install' 0
	clean 'clone: the build changes no file of the checkout' "$(in_git "$clone" status --porcelain)"

	in_git "$clone" commit -q --allow-empty -m later
	build build/simrun
	equal 'a new commit compiles one file' "$(<"$out")" $'  CC base/commit.c\n  LD build/simrun'
	mv "$clone/build/simrun" later
	rm -rf "$clone"

	hunt_as_user clone "$prefix/bin"
	equal 'clone: run.json names the commit' "$(jq -r .commit "$found/run.json")" "$id"
	first=$("$prefix/bin/simrun" -version)
	shard() { run "${as_user[@]}" env -i -C "${found%/.simrun/*}" PATH="$prefix/bin:/usr/bin:/bin" simrun "$@"; }
	shard -seeds 1-2 -shard 1/2 -faults none true
	cp --remove-destination later "$prefix/bin/simrun"
	shard -version
	clean 'another commit: -version differs' "$(grep -xF "$first" "$out")"
	shard replay "$found"
	ended_with 'another commit: the find replays to its hash' 1 "$(jq -r .determinism_hash "$found/result.json")"
	clean 'another commit: replay names no other version' "$(grep 'was made by' "$out")"
	shard -seeds 1-2 -shard 2/2 -faults none true
	shard merge
	ended_with 'another commit: shards of both merge' 0
}
