#!/usr/bin/env bash
# What a developer does all day: workload.sh configure|make|git|java|node|startup [prepare]. "prepare" makes what the measured part
# only reads, in build/bench; it is done once, natively.
set -eu
here=$(cd "$(dirname "$0")/.." && pwd)
out=$here/build/bench

prepare() {
	case $1 in
	git)
		[ -d "$out/repository" ] && return
		mkdir -p "$out/origin"
		cd "$out/origin"
		git init -q
		for d in {1..40}; do
			mkdir "d$d"
			for f in {1..50}; do echo "$d $f" >"d$d/f$f"; done
		done
		git add .
		git -c user.name=a -c user.email=a@b commit -q -m all
		# A copy: its inodes are not those of the index, as they are not under simrun. Both read every file.
		cp -a "$out/origin" "$out/repository"
		rm -rf "$out/origin"
		;;
	java)
		mkdir -p "$out/java"
		printf 'class Hello { public static void main(String[] a) { System.out.println("hello"); } }\n' >"$out/java/Hello.java"
		javac -d "$out/java" "$out/java/Hello.java"
		;;
	esac
}

# One test of a configure script: a program is written, compiled, looked at, and thrown away.
configure() {
	local i dir
	dir=$(mktemp -d)
	cd "$dir"
	for i in {1..15}; do
		cat >conftest.c <<-END
			#include <stdio.h>
			int main(void) { return (int)sizeof(long) != $i; }
		END
		if gcc -c conftest.c 2>conftest.err && test -z "$(grep -v '^ *+' conftest.err)"; then
			echo "have_$i=$(expr "x$i" : 'x\(.*\)')" >>config.cache
		fi
		sed "s/=/ = /" config.cache | sort >config.status
		rm -f conftest.*
	done
	cd /
	rm -rf "$dir"
}

[ "${2:-}" = prepare ] && { prepare "$1"; exit; }
case $1 in
configure) configure ;;
make)
	dir=$(mktemp -d)
	make -s -j4 -C "$dir" -f "$here/tests/real/stock/lang/cproject/Makefile" SRC="$here" CC=gcc
	rm -rf "$dir"
	;;
git) GIT_OPTIONAL_LOCKS=0 exec git -C "$out/repository" status --short ;;
java) exec java -cp "$out/java" Hello ;;
node) exec node -e 'console.log("hello")' ;;
startup) exec "$here/bench/cluster.sh" ;;
esac
