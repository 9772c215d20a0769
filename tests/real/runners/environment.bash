# shellcheck shell=bash disable=SC2154 # variables of run.sh
# The environment defaults for runtimes.

# Everything that guests get, other than the variables that the manual lists.
sim -faults none env
given=$(grep -E '^[A-Z_]+=' "$log" | grep -vE '^(PATH|HOME|USER|SHELL|TERM|LANG|TZ|SIMRUN_\w*|ANTITHESIS_\w*)=' | sort)
# shellcheck disable=SC2016 # Markdown's backquotes
documented=$(sed -n 's/^| `\([A-Z_]*\)` | `\([^`]*\)` |.*/\1=\2/p' "$top/docs/reference/test-runners.md" | sort)
equal 'docs/reference/test-runners.md lists the defaults that guests get' "${documented:-none}" "$given"

echo 'int main(void) { return 0; }' >empty.c
printf '#include <stdlib.h>\nint main(void) { volatile char *p = malloc(1); return p[1]; }\n' >overflow.c
for sanitizer in address leak; do
	cc -fsanitize=$sanitizer empty.c -o $sanitizer
	sim ./$sanitizer
	equal "a program built with -fsanitize=$sanitizer passes" "$status $(count '^PASS ')" '0 1'
done
sim env ASAN_OPTIONS=verbosity=0 ./address
equal 'also if a script sets ASAN_OPTIONS' "$status $(count '^PASS ')" '0 1'
sim -env ASAN_OPTIONS=detect_leaks=1 ./address
equal '-env overrides the default' "$status $(grep -om1 'LeakSanitizer has encountered a fatal error' "$log")" \
	'1 LeakSanitizer has encountered a fatal error'
equal 'simrun then explains the failure' "$(count 'LeakSanitizer cannot run under simrun')" 1
cc -fsanitize=address overflow.c -o overflow
sim -env ASAN_OPTIONS=exitcode=42 sh -c './overflow; echo "status $?"'
equal "AddressSanitizer still reports, with the user's options" "$(count 'ERROR.*heap-buffer-overflow') $(count '^status 42')" '1 1'

mkdir lib
echo 'int f(void) { return 0; }' | cc -shared -fPIC -xc - -o lib/libf.so
echo 'int f(void); int main(void) { return f(); }' | cc -xc - -Llib -lf -o needs_library
LD_LIBRARY_PATH=$work/lib sim ./needs_library
equal 'a failure names the dropped variable, not its value' "$status $(count 'hint: .*-env LD_LIBRARY_PATH') $(count "$work/lib")" '1 1 0'
LD_LIBRARY_PATH=$work/lib sim -env-all ./needs_library
equal '-env-all passes it' "$status $(count '^PASS ')" '0 1'
sim -env-all env
first=$(grep '^determinism hash' "$log")
OLDPWD=/elsewhere SHLVL=9 sim -env-all env
equal "-env-all does not depend on the caller's shell" "$(grep '^determinism hash' "$log")" "${first:-a hash}"
