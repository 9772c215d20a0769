#!/usr/bin/env bash
# The kinds error-reply, repeated-request and partial-message: their framing, and hunts of planted bugs.
# shellcheck disable=SC2016 # guests expand what is in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
${CC:-gcc} -O1 -static -o bank "$top/tests/faults/answers/bank.c" || exit 1
bank='SIMRUN_NODE=bank ./bank serve & sleep 0.1; simrun setup-complete'
redis='SIMRUN_NODE=redis redis-server --save "" --hz 1 >/dev/null & sleep 0.5; simrun setup-complete'

# http NAME EXPECTED FAULT PARTS...: the last "200 n=" is of a second connection, and shows what the server has done.
http() {
	capture simrun -keep -fault "$3" sh -c "$bank"'; ./bank talk 8080 "$@"; ./bank talk 8080 "GET / HTTP/1.1||"' sh "${@:4}"
	equal "$1" "$(grep -oP '^HTTP/1.. \K\d+|^n=\d|EOF$|^\d{3} \K[A-Z]\w+' "$out_file" | xargs)" "$2"
}
get='GET / HTTP/1.1||' post='POST / HTTP/1.1|Content-Length: 2||ab' error=error-reply:data=^POST
chunks=('POST / HTTP/1.1|Transfer-' 'Encoding: chunked||2|a' 'b|0|' '|')
expect='POST / HTTP/1.1|Expect: 100-continue|Content-Length: 2||'
http '503 replaces the request' '503 Service EOF 200 n=0' $error "$post"
http '429 on a reused connection' '200 n=0 429 Too EOF 200 n=0' $error,error=429 "$get" "$post"
http '504 follows the effect' '504 Gateway EOF 200 n=1' $error,error=504 "$post"
hash=$(last_hash)
capture simrun replay .simrun/seed-1
equal 'and replays' "$(last_hash)" "$hash"
http '503 for chunks in several writes' '503 Service EOF 200 n=0' $error "${chunks[@]}"
http '504 for those' '504 Gateway EOF 200 n=1' $error,error=504 "${chunks[@]}"
http 'an incomplete request gets no answer' '200 n=0' $error "${chunks[@]:0:3}"
http 'the error for HEAD has no body' '503 EOF 200 n=0' error-reply:data=^HEAD 'HEAD / HTTP/1.1||'
http 'a request after HEAD' '200 503 Service EOF 200 n=0' $error 'HEAD / HTTP/1.1||' "$post"
http '503 in place of 100 Continue' '503 Service EOF 200 n=0' $error "$expect"
http '504 after it' '100 504 Gateway EOF 200 n=1' $error,error=504 "$expect" ab
http 'the rest of a pipeline is not executed' '504 Gateway EOF 200 n=1' $error,error=504 "$post$post"
http 'an error does not overtake a response' '200 n=1 200 n=2 200 n=2' $error,when=2 "$post" "$post"
says 'and the warning says so' 'begins no request that can get it'
http 'a body is no request' '200 n=1 200 n=1' error-reply:data=^GET 'POST / HTTP/1.1|Content-Length: 18||' "$get"
http 'a very long line ends the framing' '200 n=0 200 n=1 200 n=1' $error "GET / HTTP/1.1|X: $(printf %017000d 0)||" '' "$post"
http 'HTTP gets no error of Redis' '200 n=1 200 n=1' $error,error=loading "$post"
http 'a timed error waits for a request' '200 n=1 503 Service EOF' error-reply:at=500ms "${post%b}" '' b

twice=repeated-request:data=^POST
http 'chunks arrive twice, and the copy is no trigger' '200 n=1 200 n=2' $twice,when=1+ "${chunks[@]}"
http 'a later copy' '200 n=1 200 n=1 200 n=2' $twice,gap=1500ms "$post" '' "$get"
http 'one request of a pipeline' '200 n=1 200 n=2 200 n=3' $twice,gap=100ms "$post$post"
answers 2 'no copy in a quiet period' '^n=1' simrun -fault $twice,gap=2s \
	sh -c "$bank; ./bank talk 8080 '$post' >/dev/null; simrun quiet 1h; sleep 5; ./bank talk 8080 '$get'"

http 'a reply ends after 11 bytes' '20 EOF 200 n=1' partial-message:data=^POST,which=reply,bytes=11 "$post"
http 'a cut request lacks at least a byte' '200 n=0' partial-message:data=^POST,bytes=999 "$post"
http 'a response without a length stays whole' '200 n=0 EOF 200 n=0' partial-message:data=unsized,which=reply 'GET /unsized HTTP/1.0||'

# One fault can hide another in a shared run, so the hunt needs the runs to repeat each fault alone.
hunt=(simrun hunt -j 1 -seed 1 -runs 160 -until-fail)
pay=(sh -c "$bank; ./bank pay || simrun fail 'wrong total'")
# The bank keeps its books in memory, so it must not restart.
client=("${hunt[@]}" -dependency bank -faults '-crash,-stop')
for status in 503 429 504; do
	answers 1 "a hunt finds a client that mishandles $status" "(cause|fault):  when .* sends .*, the request .* HTTP $status" \
		"${client[@]}" -env BUG=$status "${pay[@]}"
done
answers 1 'and one that accepts half a reply' '(cause|fault):  when .* sends .*, the connection ends inside the reply' \
	"${client[@]}" -env BUG=partial "${pay[@]}"
answers 0 'the correct client passes' 'error-reply [1-9]' "${client[@]}" -fault-counts "${pay[@]}"
says 'also with cut replies' 'partial-message [1-9]'
server=("${hunt[@]}" -runs 20 -faults repeated-request)
answers 1 'a hunt finds a race with a copy' 'request arrives twice($|, at)' "${server[@]}" -env BUG=race "${pay[@]}"
answers 1 'and a server that forgets its keys' 'request arrives twice, .* apart' "${server[@]}" -env BUG=forgets "${pay[@]}"
answers 0 'the correct server passes' 'repeated-request [1-9]' "${server[@]}" -fault-counts "${pay[@]}"
answers 0 'other hunts name the kind' '\+repeated-request' "${hunt[@]}" -fault-counts -runs 3 -faults mild,-stop -env BUG=race "${pay[@]}"

requires 'errors of Redis' redis-server redis-cli
# resp NAME EXPECTED FAULT PARTS...: the last reply is that of a further INCR.
resp() {
	capture simrun -fault "error-reply:$3" sh -c "$redis"'; ./bank talk 6379 "$@"' sh "${@:4}" "$incr"
	equal "$1" "$(grep -oE '^[-+:][A-Z0-9]+' "$out_file" | paste -sd ' ')" "$2"
}
incr='*2|$4|incr|$1|k|' llen='*2|$4|LLEN|$1|l|' multi='*1|$5|MULTI|' exec='*1|$4|EXEC|'
resp 'a pipeline gets an error for each command' '-LOADING -LOADING :1' data=incr,error=loading "$incr$llen"
resp 'a command in several writes' ':0 -READONLY :1' data=incr,error=readonly "$llen" '*2|$4|incr|$1' '|k|'
resp 'a replica would serve a read' ':1 :0 :2' data=incr,error=readonly "$incr$llen"
resp 'a transaction aborts' '+OK +QUEUED -READONLY -EXECABORT :1' data=incr,error=readonly "$multi$llen$incr$exec"
injected=$(grep -E '^[-+][A-Z]' "$out_file")
capture simrun -faults none sh -c "${redis/--hz/--replicaof 127.0.0.1 1 --hz}"'; ./bank talk 6379 "$0"' "$multi$llen$incr$exec"
equal 'as on a real replica' "$injected" "$(grep -E '^[-+][A-Z]' "$out_file")"
resp 'no error inside an open transaction' '+OK +QUEUED :1 -LOADING' data=incr,error=loading,when=1+ "$multi" "$incr" "$exec"
resp 'nor for one with WATCH' '+OK +OK +QUEUED :1 :2' data=incr,error=loading '*2|$5|WATCH|$1|k|' "$multi$incr$exec"
resp 'nor behind a blocked command' ':1 :2' data=incr,error=loading '*3|$5|BLPOP|$1|l|$3|0.1|' "$incr" ''

# Without -e, redis-cli exits with 0 after an error reply.
store=(-dependency redis -faults '-crash,-stop' sh -c "$redis"'
	until redis-cli $STRICT set k v; do sleep 1; done; sleep 1; simrun quiet 1h
	[ "$(redis-cli get k)" = v ] || simrun fail "a write is lost"')
answers 1 'a hunt finds an ignored error of Redis' 'is refused with (LOADING|READONLY)' "${hunt[@]}" "${store[@]}"
if [ "${1:-}" = soak ]; then
	answers 0 'a client that checks passes' 'error-reply [1-9]' "${hunt[@]}" -fault-counts -env STRICT=-e "${store[@]}"
	often_finds 'half a reply, with other seeds' -runs 60 -dependency bank -faults -crash,-stop -env BUG=partial "${pay[@]}"
fi

done_testing
