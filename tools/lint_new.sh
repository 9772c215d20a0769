#!/usr/bin/env bash
# Runs the formatters and linters on every source file that tools/lint-exempt.txt does not list. Prints TAP.
#
#   tools/lint_new.sh                 all such files, tracked or not
#   tools/lint_new.sh FILE...         only these files
#   tools/lint_new.sh -fix [FILE...]  reformat the files first
#
# Without FILE or LINT_ALL, the files that are as in the commit of tools/lint-base.txt are skipped, also if a file that
# they include has changed. They would take ten CPU minutes. Python is always checked.
# TIDY_NODES limits the states that clang's analyzer explores in one function. clang's own limit, 225000,
# takes much longer.
# ruff and mypy are installed on first use, at the versions of tools/lint-requirements.txt, into $LINT_VENV.
# shellcheck disable=SC2317 # lint() calls the functions by name
set -u
root=$(realpath "$(dirname "$0")/..")
fix=
[ "${1-}" != -fix ] || { fix=1 && shift; }
files=()
for file; do
	[ -f "$file" ] || { echo "lint_new.sh: $file: no such file" >&2 && exit 2; }
	files+=("$(realpath --relative-to="$root" "$file")")
done
cd "$root" || exit 1
# shellcheck source=tests/lib/tap.sh
. tests/lib/tap.sh
list=tools/lint-exempt.txt
venv=${LINT_VENV:-${XDG_CACHE_HOME:-$HOME/.cache}/simrun/lint-venv}
tidy=clang-tidy-22 format=clang-format-22

# Passes if the command succeeds; otherwise shows its output.
lint() { # NAME COMMAND...
	local name=$1 text
	shift
	if text=$("$@" 2>&1); then ok "$name"; else not_ok "$name" "$text"; fi
}

install_python_tools() {
	mkdir -p "$venv" || return
	{
		flock 9 || return
		cmp -s tools/lint-requirements.txt "$venv/installed.txt" && return
		python3 -m venv "$venv" && "$venv/bin/pip" install -q -r tools/lint-requirements.txt &&
			cp tools/lint-requirements.txt "$venv/installed.txt"
	} 9>"$venv/lock"
}

clang_tidy() { # STANDARD FILE...
	printf '%s\0' "${@:2}" | xargs -0 -P "${JOBS:-$(nproc)}" -I{} "$tidy" --quiet {} -- "-std=$1" \
		-Xclang -analyzer-config -Xclang "max-nodes=${TIDY_NODES:-5000}" \
		-I. -Isdk/c -Itests/guest/programs -D_GNU_SOURCE -D_FILE_OFFSET_BITS=64 '-DSIMRUN_VERSION="lint"' |
		sed "s|^$root/||"
	return "${PIPESTATUS[1]}"
}

shell_check() { # FILE...
	printf '%s\0' "$@" | xargs -0 -P "${JOBS:-$(nproc)}" -n 10 shellcheck -x -f gcc
}

go_format() { # FILE...
	local changes
	changes=$(gofmt -d "$@") && [ -z "$changes" ] && return
	echo "$changes"
	return 1
}

# These files compile only with packages from a registry, so bench/applications/install.sh runs go vet and javac on them.
# The three programs of the mutants, the pool's servers and the server for Pebble need packages too, and are only formatted.
needs_packages() { [[ $1 =~ ^bench/(applications/tests|mutants/programs/(consensus|store|pool)|pool|last/dragonboat)/|^examples/systems/pebble/ ]]; }

# A file in a module is checked with its package; any other file is a program of its own.
go_vet() { # FILE...
	local file status=0
	for file; do
		needs_packages "$file" || (
			cd "$(dirname "$file")" || exit
			# One of the flaky tests calls WaitGroup.Add too late, on purpose.
			[[ $file != tests/search/flaky/projects/causes/* ]] || export GOFLAGS=-waitgroup=false
			if [ "$(go env GOMOD)" = /dev/null ]; then go vet "${file##*/}"; else go vet .; fi
		) || status=1
	done
	return "$status"
}

# A file may use JUnit and the other files of its folder. Two folders may have classes of one name.
java_lint() { # FILE...
	local folder status=0
	while IFS= read -r -d '' folder; do
		javac -J-XX:TieredStopAtLevel=1 -Xlint:all,-path -Werror -proc:none -d build/lint-classes \
			-cp '/usr/share/java/junit4.jar:/usr/share/maven/lib/*' "$folder"/*.java || status=1
	done < <(dirname -z "$@" | sort -zu)
	return "$status"
}

declare -A exempt
stale=
while IFS= read -r file; do
	[[ -n $file && $file != '#'* ]] || continue
	exempt[$file]=1
	[ -f "$file" ] || stale+="$list: $file: no such file; update or remove the entry"$'\n'
done <$list
if [ -z "$stale" ]; then ok "every entry of $list names a file"; else not_ok "every entry of $list names a file" "$stale"; fi

if [ $# = 0 ]; then
	mapfile -d '' files < <(git ls-files -z --cached --others --exclude-standard)
	[ ${#files[@]} != 0 ] || not_ok 'git lists the source files' 'outside a git checkout, name the files to check'
fi

c=() python=() typed=() shell=() go=() java=()
for file in "${files[@]}"; do
	[[ -f $file && -z ${exempt[$file]-} ]] || continue
	case $file in
	*.c | *.h | *.cc | *.cpp) c+=("$file") ;;
	*.py) python+=("$file") ;;
	*.go) go+=("$file") ;;
	*.java) needs_packages "$file" || java+=("$file") ;;
	*.sh | *.bash) shell+=("$file") ;;
	*)
		read -r -n 100 first <"$file"
		case $first in
		'#!'*python*) python+=("$file") ;;
		'#!'*/sh* | '#!'*bash*) shell+=("$file") ;;
		esac
		;;
	esac
done
if [ $# = 0 ]; then
	mapfile -d '' c < <(RULES='.clang-tidy .clang-format' tools/changed_files.sh "${c[@]}")
	mapfile -d '' shell < <(tools/changed_files.sh "${shell[@]}")
	mapfile -d '' go < <(tools/changed_files.sh "${go[@]}")
	mapfile -d '' java < <(tools/changed_files.sh "${java[@]}")
fi
for file in "${python[@]}"; do
	[[ /$file = */tests/* || /$file = */test_*.py ]] || typed+=("$file")
done

if [ ${#c[@]} != 0 ]; then
	[ -z "$fix" ] || "$format" -i "${c[@]}"
	lint "clang-format: ${#c[@]} files" "$format" --dry-run --Werror "${c[@]}"
	# The files of other architectures need their system headers, and the servers of stores those of their libraries.
	mapfile -t c < <(printf '%s\n' "${c[@]}" | grep -vP "^$|^arch/(?!$(uname -m)/).*/|^tests/host/arm/programs/|^(bench/pool|examples/systems)/.*/server")
	mapfile -t cxx < <(printf '%s\n' "${c[@]}" | grep -E '\.(cc|cpp)$')
	mapfile -t c < <(printf '%s\n' "${c[@]}" | grep -E '\.[ch]$')
	[ ${#c[@]} = 0 ] || lint "clang-tidy: ${#c[@]} files of C" clang_tidy gnu23 "${c[@]}"
	[ ${#cxx[@]} = 0 ] || lint "clang-tidy: ${#cxx[@]} files of C++" clang_tidy gnu++23 "${cxx[@]}"
fi
if [ ${#python[@]} != 0 ]; then
	lint 'ruff and mypy are installed' install_python_tools
	ruff=(--no-cache --config tools/ruff.toml "${python[@]}")
	[ -z "$fix" ] || { "$venv/bin/ruff" check -q --select I --fix "${ruff[@]}" && "$venv/bin/ruff" format -q "${ruff[@]}"; }
	lint "ruff format: ${#python[@]} files" "$venv/bin/ruff" format --diff "${ruff[@]}"
	lint "ruff check: ${#python[@]} files" "$venv/bin/ruff" check "${ruff[@]}"
fi
# One at a time: scripts in different folders may have the same module name.
for file in "${typed[@]}"; do
	MYPYPATH=sdk/python/src lint "mypy: $file" "$venv/bin/mypy" --strict --follow-imports=silent --cache-dir=build/mypy "$file"
done
[ ${#shell[@]} = 0 ] || lint "shellcheck: ${#shell[@]} files" shell_check "${shell[@]}"
if [ ${#go[@]} != 0 ]; then
	[ -z "$fix" ] || gofmt -w "${go[@]}"
	lint "gofmt: ${#go[@]} files" go_format "${go[@]}"
	lint "go vet: ${#go[@]} files" go_vet "${go[@]}"
fi
[ ${#java[@]} = 0 ] || lint "javac -Xlint: ${#java[@]} files" java_lint "${java[@]}"
done_testing
