#!/usr/bin/env bash
# Rules of the source that a compiler does not check. Each that is broken is named with its place.
set -u
cd "$(dirname "$0")/.." || exit 1
# shellcheck source=tests/lib/tap.sh
. tests/lib/tap.sh
simrun=${SIMRUN:-build/simrun}
CC=${CC:-$(tools/find-compiler.sh)}

make_variable() { MAKEFLAGS='' make -s --no-print-directory "print-$1"; }
read -ra dirs <<<"$(make_variable DIRS)"
guest_sources=" $(make_variable GUEST_SRCS) "
all_c=() all_h=(sdk/c/*.h) host_c=() simulated=()
[ ${#dirs[@]} != 0 ] || { not_ok 'sources: the Makefile names their folders' 'DIRS is empty'; done_testing; }
for dir in "${dirs[@]}"; do
	mapfile -t files < <(find "$dir" -name "*.[ch]" | sort)
	[ ${#files[@]} != 0 ] || { not_ok "sources: $dir has some" 'no *.c or *.h file'; done_testing; }
	for f in "${files[@]}"; do
		if [[ $f = *.h ]]; then all_h+=("$f"); else all_c+=("$f"); fi
		[[ $f = *.h || $guest_sources = *" $f "* ]] || host_c+=("$f")
		[[ $dir != kernel && $dir != netsim || $f = kernel/abi/* ]] || simulated+=("$f")
	done
done

# ---- who may use whom (tools/layers.txt) ----
build=${BUILD:-build}
if [ -f "$build/libsimrun.a" ]; then
	clean 'layers: includes and symbols follow the order of the folders' "$(tools/layers.sh "$build")"
else
	clean 'layers: includes follow the order of the folders' "$(tools/layers.sh)"
	skip 'layers: symbols follow the order of the folders' "nothing is built in $build"
fi
clean 'sources: the Makefile builds every folder of tools/layers.txt' \
	"$(diff <(printf '%s\n' sdk "${dirs[@]}" | sort) <(awk '!/^#/ && NF { print $1 }' tools/layers.txt | tr , '\n' | cut -d/ -f1 | sort -u))"

# The list of the Go SDK's files has those of each architecture.
clean 'arch: no other folder names a register or an architecture' \
	"$(printf '%s\n' "${all_c[@]}" "${all_h[@]}" sdk/antithesis/*.c | grep -v -e ^sdk/c/ -e ^cli/sdk/go_files.c | xargs tools/arch_rule.sh)"
clean 'arch: that rule reports each kind of line' \
	"$(sample=$(mktemp)
	for line in 'r->rax = 0;' 'r.x[8] = 0;' 'ptrace(PTRACE_GETREGS);' '#ifdef __aarch64__' '#ifdef ARCH_X86_CODE' \
		'puts("amd64");' '#include <cpuid.h>' '__asm__ __volatile__("nop");' '__builtin_ia32_pause();'; do
		echo "$line" >"$sample"
		[ -n "$(tools/arch_rule.sh "$sample")" ] || echo "$line"
	done
	rm "$sample")"

# ---- tests: one folder for each suite ----
mapfile -t test_files < <(find tests -type f ! -name '*.pyc' | sort)
clean 'tests: no folder has more than 42 files' \
	"$(dirname "${test_files[@]}" | sort | uniq -c | awk '$1 > 42 { print $2 ": " $1 " files" }')"
clean 'tests: only the runner and its tables are outside the folders' \
	"$(find tests -maxdepth 1 -type f ! -name check.sh ! -name README.md ! -name '*.tsv')"
clean 'tests: each suite has a run.sh' \
	"$(for d in tests/*/; do
		[[ $d = tests/lib/ || -x ${d}run.sh ]] || for suite in "$d"*; do [ -x "$suite/run.sh" ] || echo "$suite"; done
	done)"
# The Makefile and the suites look exactly one folder deep, so a test anywhere else would never run.
clean 'tests: guest programs, unit tests and stock programs are where their suites look' \
	"$(printf '%s\n' "${test_files[@]}" | grep -E '^tests/(guest/programs|unit|real/stock)/' |
		grep -vE '^tests/(guest/programs/[^/]+/[^/]+\.c|unit/[^/]+/[^/]+_test\.c|unit/[^/]+/outputs/[^/]+\.txt|real/stock/[^/]+/[^/]+\.[^/]+|real/stock/lang/cproject/.*|(guest/programs|unit|real/stock)/run\.sh|.*\.(h|tsv))$')"
clean 'tests: no two guest programs have the same name' "$(basename -a tests/guest/programs/*/*.c | sort | uniq -d)"

# ---- state of a run lies in its arena, and nothing reads the host's clock ----
clean 'memory: kernel and netsim take state from the arena, never from malloc' \
	"$(grep -nHE '\b(x?malloc|x?calloc|x?realloc|x?strn?dup|xnewn?|xasprintf|xmemdup)\(' "${simulated[@]}")"
# The files named below are the command's side, which is no part of a run; real_ms() makes a raw call.
# tool_native.c and workload_native.c run outside simulations only.
clock_call='(^|[^_a-z>.])(clock_gettime|gettimeofday|time|clock|times|usleep|nanosleep|rand|random)\('
clean 'clocks: nobody but the command reads a clock of the C library' \
	"$(grep -nHE "$clock_call" "${host_c[@]}" | sed 's|/\*[^*]*\*/||g' | grep -E "$clock_call" |
		grep -vE '^(trial/worker|engine/engine|store/rundir/input_store|report/check_history|search/hunt/(hunt_watch|corpus|memory/memory)|cli/cmd_[a-z_]*|cli/script/(tool|workload)_native)\.c:|SYS_clock_gettime|^[^:]*:[0-9]+:\s*(\*|/\*|//|")')"

clean 'random draws: their order does not depend on the compiler' \
	"$(grep -lE 'rng|draw_magnitude|one_in' "${all_c[@]}" "${all_h[@]}" | grep -vxFf tools/lint-exempt.txt | xargs tools/draw_order.py)"
clean 'random draws: that rule reports each kind of expression' \
	"$(for line in 'v[rng_below(r, 2)] ^= rng_u64(r);' 'f(rng_u64(r), g(rng));' 'x = (struct s){rng_u64(r), rng_u64(r)};' 'x = MIN(rng_u64(r), 1);'; do
		[ -n "$(tools/draw_order.py /dev/stdin <<<"$line")" ] || echo "$line"
	done)"

# ---- form ----
# The limits do not count lines that hold only a comment, so that no explanation has to be compressed.
skip_comments='in_comment || /^[ \t]*\/\*/ { in_comment = !/\*\//; if (in_comment || /\*\/[ \t]*$/) next }'
clean 'form: no file of more than 650 lines of code' \
	"$(awk "$skip_comments"' { lines[FILENAME]++ } END { for (f in lines) if (lines[f] > 650) print f ": " lines[f] " lines" }' \
		"${all_c[@]}" "${all_h[@]}" sdk/c/simrun.c)"
clean 'form: no function of more than 80 lines of code' \
	"$(awk 'FNR == 1 { start = 0 } '"$skip_comments"' { lines++ } /^\{/ { start = FNR; lines = 0 }
		/^\}/ { if (start && lines > 80) print FILENAME ":" start ": " lines " lines"; start = 0 }' "${all_c[@]}")"
clean 'form: no line wider than 140 columns' \
	"$(awk '{ while ((i = index($0, "\t"))) $0 = substr($0, 1, i - 1) substr("        ", (i - 1) % 8 + 1) substr($0, i + 1) }
		length($0) > 140 { print FILENAME ":" FNR ": " length($0) " columns" }' "${all_c[@]}" "${all_h[@]}")"
clean 'form: a source file includes its own header first' \
	"$(for c in "${host_c[@]}"; do
		h=${c%.c}.h
		[ -f "$h" ] || continue
		while IFS= read -r first && [[ $first != '#'*([[:space:]])include* ]]; do :; done <"$c"
		# NAME_int.h is what the files of one module share; it includes NAME.h.
		[ "$first" = "#include \"$h\"" ] || [ "$first" = "#include \"${c%.c}_int.h\"" ] || echo "$c: $first"
	done)"
clean 'form: no function that cannot be used safely' \
	"$(grep -nHE '(^|[^_a-z])(gets|sprintf|vsprintf|strcat|strtok|alloca|tmpnam|mktemp)\(' "${all_c[@]}" "${all_h[@]}")"

# ---- simrun does not parse its own sentences ----
# These files read other programs' text.
parsers='search/(flaky/runners/[a-z]*|flaky/results/job_log|hunt/messages/words|explain/causes/loss_words)|report/find/suspect'
parsers+='|run/line_store|symptom/(digest|exception|outage|retries|runtimes|test_runners)|adapters/gdb/files|tracer/(debug/dead_end|doctor/host_facts)'
parsers+='|cli/starter/script_variables|masking/dotenv|tracer/debug/v8/source|workload/wire/postgres_message'
parsers+='|tracer/process/program_name|search/explain/finds/find_sites' # a shell's script, and a trigger's expression
parsers+='|binary/lines'                   # a compiler's name and options
parsers+='|store/migrate/(migrate|events)' # the sentences of older files
parsers+='|symptom/failure'                # the keys of symptoms, which released formats fix
clean 'text: no source looks for a phrase; give the fact a member' \
	"$({ printf '%s\n' "${all_c[@]}" "${all_h[@]}" | grep -vxFf tools/lint-exempt.txt; find trial store report engine search merge run/result symptom catalog judge -name '*.[ch]'; } |
		sort -u | grep -vE "^($parsers)\.c$" |
		xargs grep -nHP '\b(strstr|strcasestr|strncmp|text_after|fnmatch|memmem)\([^"]*"(?=[^"]*[A-Za-z]{2})[^"]* [^"]*"' | cat)"
clean 'text: only the readers of stored texts match a format' \
	"$(grep -nH '\bunformat(' "${all_c[@]}" | grep -vE '^(base/parse/unformat|store/migrate/sentences|run/result/trace/events)\.c:' | cat)"

# ---- every header compiles alone ----
flags=(-std=gnu23 -I. -D_GNU_SOURCE '-DSIMRUN_VERSION="lint"' -Wall -Wextra -Wno-unused-parameter -Wno-unused-function
	-fsyntax-only)
bad=
other_archs=" $(make_variable OTHER_ARCHS) "
mapfile -d '' changed_h < <(tools/changed_files.sh "${all_h[@]}")
for h in "${changed_h[@]}"; do
	[[ $other_archs != *" ${h%/*}/ "* ]] || continue
	out=$(printf '#include "%s"\n#include "%s"\n' "$h" "$h" | $CC "${flags[@]}" -x c - 2>&1) || bad+="$h: $out"$'\n'
done
clean 'headers: each compiles alone, and twice' "$bad"

# ---- the manual ----
if [ -x "$simrun" ]; then
	clean 'docs/simrun.1: its options are those that make manual writes' \
		"$(diff <(tools/manual_page.py "$simrun" <docs/simrun.1) docs/simrun.1)"
	clean 'manual: every command is in the synopsis' \
		"$("$simrun" help all | sed -n '/^commands/,/^$/s/^  \([a-z]*\) .*/\1/p' |
			while read -r c; do
				sed -n '/^\.Sh SYNOPSIS/,/^\.Sh DESCRIPTION/p' docs/simrun.1 | grep -qE "Cm $c\$" || echo "no $c"
			done)"
	clean 'docs/simrun-config.5: is what simrun init -manual prints' "$("$simrun" init -manual | diff - docs/simrun-config.5)"
	clean 'docs/reference/faults.md: its tables are those of simrun faults' \
		"$(diff <("$simrun" faults -markdown | cut -d'|' -f1-4 | sed '/^|/s/$/|/') \
			<(sed -n '/^<!-- simrun faults/,/^<!-- end/p' docs/reference/faults.md | sed '1d;$d'))"
else
	skip 'manual: options and commands against -h' "no $simrun"
fi
codes_man() {
	awk '/^\.Sh / { on = ($0 == ".Sh EXIT STATUS") } !on { next }
		/^\.El/ { exit } /^\.It / { if (text) print text; text = $2; next } /^[^.]/ { text = text " " $0 }
		END { print text }' docs/simrun.1
}
codes_c() {
	sed -n 's/^\tX(STATUS_[A-Z_]*, \([0-9]*\), "\(.*\)").*/\1 \2/p' run/exit_codes.h
}
clean 'tests/README.md: names each test of CPython that passes natively only' \
	"$(sed -n 's/.*\.\(.*\)\tnative$/\1/p' tests/real/conformance/cpython.tsv |
		while read -r t; do grep -qw "$t" tests/README.md || echo "$t"; done)"
clean 'manual: the exit statuses are those of exit_codes.h' "$(diff <(codes_c) <(codes_man))"
if command -v mandoc >/dev/null; then
	clean 'manual: mandoc has no complaint' "$(mandoc -Tlint -Wstyle docs/*.[1-9] 2>&1 | grep -vE 'outdated mandoc.db|referenced manual not found')"
else
	skip 'manual: mandoc has no complaint' 'no mandoc'
fi

clean 'behaviours: only run_has() reads the number of a run' \
	"$(grep -nHE '(->|[a-z)]\.)behaviour\b|cfg(->|\.)without\b' "${all_c[@]}" "${all_h[@]}" | grep -vE '^run/(behaviour|config_table)\.c:')"
clean 'docs: links, paths in backticks and the pages that sources name exist' "$(tools/doc_paths.py)"

# ---- the library: users build it with their own compilers and warnings ----
plain() { # COMPILER STANDARD LANGUAGE
	! command -v "$1" >/dev/null || "$1" -x "$3" "-std=$2" -pedantic -Wall -Wextra -Werror -Isdk/c -c -o /dev/null sdk/c/simrun.c 2>&1
	! command -v "$1" >/dev/null || "$1" -x "$3" "-std=$2" -pedantic -Wall -Wextra -Werror -c -o /dev/null sdk/c/simrun_listen.c 2>&1
}
clean 'the C library: C99 and C++11, gcc and clang' "$(plain gcc c99 c; plain clang c99 c; plain g++ c++11 c++; plain clang++ c++11 c++)"

# ---- scripts ----
mapfile -t scripts < <(find tests tools bench examples .ci -name build -prune -o \( -name '*.sh' -o -path .ci/run \) -print | sort)
if command -v shellcheck >/dev/null; then
	# Those of tests/real/scripts and tests/real/stock are written as people write them. lint_new.sh checks the new ones.
	mapfile -t ours < <(printf '%s\n' "${scripts[@]}" | awk '!/^tests\/real\/(scripts|stock)\// || /\/run\.sh$/' | grep -Fxf tools/lint-exempt.txt)
	clean 'scripts: shellcheck has no complaint' "$(tools/changed_files.sh "${ours[@]}" | xargs -0 -r shellcheck -x -f gcc)"
else
	skip 'scripts: shellcheck has no complaint' 'no shellcheck'
fi
clean 'scripts: all can be executed' \
	"$(for s in "${scripts[@]}"; do [ -x "$s" ] || [ "$(head -n 1 "$s")" = '# shellcheck shell=bash' ] || echo "$s"; done)"

done_testing
