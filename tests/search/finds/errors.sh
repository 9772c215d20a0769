#!/usr/bin/env bash
# Finds of disk errors: the single syscalls, their files and frames, and one find for each. A sync that recovery lacks.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -g -static -o store "$top/tests/search/finds/errors.c" || exit 1
echo 'SIMRUN_NODE=db ./store $1 || simrun fail "${2-a row is wrong}"' >test.sh
echo 'SIMRUN_NODE=db ./store $1 & sleep 0.25; simrun quiet 200ms; wait $! || simrun fail "a row is wrong"' >quiet.sh
hunt=(simrun hunt -j 1 -seed 1)

shrinks() { # NAME PLAN FAULT SCRIPT MODE
	rm -rf .simrun
	capture simrun -seed 1 -fault "$3" sh "${@:4}"
	capture simrun shrink -runs 30 seed-1
	equal "$1" "$(jq -r '.faults[] | [.kind, .call, .path, .when, .p, .for, .at] | map(values) | join(" ")' .simrun/seed-1.shrunk/plan.json)" "$2"
}

random=disk-error:node=db,at=550ms,p=40%
shrinks 'random errors become one' 'disk-error write [0-9]*.table 1' $random test.sh drops
says 'the find names its file' '^  ([a-z]+:)? +db: the 1st write to 000004.table fails with EIO$'
says 'and its frames' '^ +called at put_row \(errors.c:[0-9]+\), from main '
# Without then=continue, the quiet period would restart the node after an earlier error.
shrinks 'also after a quiet period' 'disk-error write [0-9]*.table 1' $random,then=continue quiet.sh drops
echo 'SIMRUN_NODE=db sh -c "simrun quiet 1s; echo >>log; sleep 2; echo >>log || simrun fail lost"' >counts.sh
capture simrun -seed 2 -fault disk-error:node=db,call=write,path=log,when=1 sh counts.sh
capture simrun shrink -runs 10 seed-2
says 'the find counts the syscalls of a quiet period' 'the 2nd write to log fails'
says 'and says that its fault does not' 'for a fault it is the 1st, because'
echo 'SIMRUN_NODE=db sh -c "sleep 2; echo >/tmp/woke" & sleep 5; test -e /tmp/woke; s=$?; simrun quiet 1s; sleep 1; exit $s' >early.sh
capture simrun -seed 3 -fault pause:node=db,at=1s,for=75s sh early.sh
capture simrun shrink -runs 1 seed-3
says 'a find says that a quiet period has ended its fault' 'the pause fault ends early, at 5'
shrinks 'retries need several' 'disk-error write [0-9]*.table 1..3' disk-error:node=db,at=550ms,for=300ms test.sh retries
shrinks 'a torn row needs a short write and an error' 'disk-full write [0-9]*.table 1..2' disk-full:node=db,at=550ms,free=43 test.sh tears
says 'the find has the first' 'the 1st write to 000004.table is cut short'
says 'and the second' 'the 2nd write to 000004.table fails with ENOSPC'

varied() { # OPTION...: two symptoms
	capture "${hunt[@]}" -runs 8 -shrink 16 -fault 'disk-error:node=db,path=*.table,at=550ms' "$@"
}
varied -vary TEXT=lost,damaged sh -c 'exec sh test.sh drops $TEXT'
equal 'one syscall with two symptoms is one find' "$(grep -c '^failure [0-9]' out)" 1
says 'which has both' 'the same error causes: .*(lost|damaged)'
equal 'and names the syscall once' "$(grep -v '^simrun: ' out | grep -c 'put_row (')" 1
varied -vary MODE=drops,index sh -c 'exec sh test.sh $MODE $MODE'
equal 'another caller with another symptom is another find' "$(grep -c '^failure [0-9]' out)" 2

if have 'a library of the system' sqlite3; then
	echo 'void *db; int sqlite3_open(const char *, void **); int main(void) { return sqlite3_open("a.db", &db); }' >opens.c
	${CC:-gcc} -g -o opens opens.c -l:libsqlite3.so.0 || exit 1
	answers 1 'frames in a library of the system' 'of a.db fails with EIO  at sqlite3[A-Za-z]+ \(libsqlite3.*, from main \(opens.c' \
		"${hunt[@]}" -runs 2 -shrink 0 -fault disk-error:path=a.db sh -c 'SIMRUN_NODE=db ./opens'
fi

echo 'int creat(const char *, unsigned); static int inner(void) { return creat("a.db", 0600) < 0; } int put(void) { return inner(); }' >lib.c
echo 'int put(void); int main(void) { return put(); }' >puts.c
${CC:-gcc} -s -shared -fPIC -o libown.so lib.c && ${CC:-gcc} -g -o puts puts.c "$PWD/libown.so" || exit 1
answers 1 'frames beyond a function without a name' 'at libown.so\+0x[0-9a-f]+, from put \(libown.so.*, from main \(puts.c' \
	"${hunt[@]}" -runs 2 -shrink 0 -fault disk-error:call=creat+openat,path=a.db,scope=data sh -c 'SIMRUN_NODE=db ./puts'

touch wal request
power=power:node=db,downtime=1ms,policy=all-lost
capture simrun -fault crash:node=db,call=fdatasync,when=1,downtime=1ms -fault $power,at=1s sh -c '[ "$(SIMRUN_NODE=db ./store recovers)" != 10 ]'
exits 1 'a crash before the sync' simrun shrink -runs 30 seed-1
cause_has 'the restart needs a sync' '.kind == "missing-sync" and .remedy.durable == ["restart:write:./wal"]'
cause_has 'of what the crash has left' '.details.operations[0].before_crash'
echo 'trap "echo x >wal; exit 0" TERM; [ -e began ] && [ ! -s wal ] && simrun fail lost; : >began; sync; sleep 9 & wait' >closes.sh
capture simrun -fault stop:id=stop,node=db,at=1s -fault $power,end-of=stop sh -c 'SIMRUN_NODE=db sh closes.sh & sleep 4'
equal 'a shutdown that omits a sync is no crash' \
	"$(jq -c '[.. | objects | select(.fate?) | has("before_crash")] | unique' .simrun/seed-1/result.json)" '[false]'

if have 'Go modules' go; then
	mkdir -p go/lib go/vendor/example.com/{lib,lib/file} && cd go || exit 1
	printf 'module test\ngo 1.27\nrequire example.com/lib v0.0.0\nrequire example.com/lib/file v1.0.0\nreplace example.com/lib => ./lib\n' >go.mod
	printf '# example.com/%s\n## explicit\nexample.com/%s\n' 'lib v0.0.0 => ./lib' lib 'lib/file v1.0.0' lib/file >vendor/modules.txt
	echo '# example.com/lib => ./lib' >>vendor/modules.txt
	go_file() { printf 'package %s\nimport "%s"\n//go:noinline\nfunc %s() {\n%s\n}\n' "$@"; }
	go_file file os Write 'os.WriteFile("table", []byte("x"), 0600)' >vendor/example.com/lib/file/file.go
	go_file lib example.com/lib/file Put 'file.Write()' >vendor/example.com/lib/lib.go
	go_file main example.com/lib main 'lib.Put()' >main.go
	CGO_ENABLED=0 GOFLAGS=-mod=vendor go build -buildvcs=false -o server . || exit 1
	capture simrun -faults none -coverage lines.info ./server
	equal 'of two nested modules, the one in a directory is own code' "$(sed -n 's/^SF:\(.*\/\)\?//p' lines.info | sort | xargs)" 'lib.go main.go'
	answers 1 'an unshrunk find has the file, and the frames in a library' 'write of table fails with EIO  at file.Write \(file.go:5\), from lib.Put' \
		"${hunt[@]}" -runs 2 -shrink 0 -fault disk-error:call=write,path=table sh -c 'SIMRUN_NODE=db ./server; test -s table'
fi
done_testing
