#!/usr/bin/env bash
# `simrun check` as a command: exit statuses, messages with file and line, outputs, options, a model of one's own.
#   CHECK: the command (default "simrun check")
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../lib/command.sh"
cd "$top" || exit 99
check=${CHECK:-simrun check} out_file=$work/out time_limit=
tmp=$work

# t STATUS PATTERN WHAT ARGUMENTS…: the command must end so and print (on either stream) a line that matches.
# shellcheck disable=SC2086 # words
t() { answers "$1" "$3" "$2" $check "${@:4}"; }

cat >"$tmp/good.jsonl" <<'X'
{"index":0,"type":"invoke","process":1,"f":"enqueue","key":"q","value":"1-0","time":8,"id":0}
{"index":1,"type":"ok","process":1,"f":"enqueue","key":"q","value":null,"time":648261,"id":0}
{"index":2,"type":"invoke","process":2,"f":"dequeue","key":"q","value":null,"time":648262,"id":1}
{"index":3,"type":"ok","process":2,"f":"dequeue","key":"q","value":"1-0","time":648263,"id":1}
X
sed 's/"value":"1-0","time":648263/"value":"9-9","time":648263/' "$tmp/good.jsonl" >"$tmp/bad.jsonl"
sed 's/dequeue/pop/' "$tmp/good.jsonl" >"$tmp/wrong.jsonl"
echo '{"type":"invoke","process":1,"f":}' >"$tmp/broken.jsonl"
awk 'BEGIN { for (i = 0; i < 16; i++) { printf "{\"process\":%d,\"f\":\"insert\",\"key\":\"p\",\"value\":\"%d\",\"output\":null,\"start\":0,\"end\":9}\n", i, 10 + i % 15 # one value twice: no monitor
	printf "{\"process\":%d,\"f\":\"delete-min\",\"key\":\"p\",\"value\":null,\"output\":\"%d\",\"start\":0,\"end\":9}\n", 50 + i, 10 + i / 2 } }' >"$tmp/hard.jsonl"

echo '{"id":0,"process":0,"f":"put","key":"x","value":"1","after":[1]}
{"id":1,"process":1,"f":"put","key":"x","value":"2","after":[0]}' >"$tmp/cycle.jsonl"
awk 'BEGIN { for (i = 0; i < 30000; i++) printf "{\"id\":%d,\"process\":0,\"f\":\"put\",\"key\":\"x\",\"value\":\"1\"}\n", i }' >"$tmp/big.jsonl"
t 0 '^ok .*is linearizable \(model queue\)' "a good history" -history "$tmp/good.jsonl" -model queue
t 0 'model     queue \(guessed' "the model is guessed and said" -history "$tmp/good.jsonl"
echo '{:type :invoke, :f :txn, :value [[:r :x nil]], :process 0}
{:type :ok, :f :txn, :value [[:r :x []]], :process 0}' >"$tmp/reads.edn"
t 0 'model     list-append \(guessed' "transactions that only read lists" -history "$tmp/reads.edn"
sed 's/\[\]\]\]/3]]/' "$tmp/reads.edn" >"$tmp/reads-register.edn"
t 1 'model     rw-register \(guessed' "transactions that only read registers" -history "$tmp/reads-register.edn" -timeline none
# Elle's, without invocations: transactions need no real time, others do.
echo '{:type :ok, :f :txn, :value [[:append :x 1] [:r :x [1]]], :process 0, :index 0, :time 5}
{:type :fail, :f :txn, :value [[:append :x 9]], :process 1, :index 1}
{:type :ok, :f :txn, :value [[:append :x 2] [:r :x [1 2]]], :process 0, :index 2}
{:type :ok, :f :txn, :value [[:r :x []]], :process 0, :index 3}' >"$tmp/completions.edn"
t 0 '^ok .*of 4 transactions is serializable$' "completions alone: transactions" -history "$tmp/completions.edn"
t 0 '3 ok, 1 failed' "a failed one among them" -history "$tmp/completions.edn"
t 1 'is not strong-session-serializable: G-single-process$' "their processes have an order" -history "$tmp/completions.edn" -consistency strong-session-serializable -timeline none
t 1 '^warning: .* has no invocations' "real time has none" -history "$tmp/completions.edn" -consistency strict-serializable -timeline none
printf '{:type :ok, :f :read, :value 3, :process 0}\n' >"$tmp/completion.edn"
t 125 'completion.edn:1:1: .*a completion without an open invocation' "of registers they say too little" -history "$tmp/completion.edn" -model register
echo '{:type :invoke, :f :txn, :value [[:append :x 3]], :process 1}' | cat "$tmp/completions.edn" - >"$tmp/cut.edn"
t 125 'cut.edn:5:1: an invocation, but the completions before it \(from line 1 on\) have none' "a history that was cut" -history "$tmp/cut.edn"
# What a read returned, given as what it was invoked with, would pass for nothing read.
echo '{"process":0,"f":"read","value":["a"],"start":0,"end":1}' >"$tmp/argument.jsonl"
t 125 'argument.jsonl:1:33: .*value \["a"\] is not null: what it returned is its "output"' "reads take nothing" -model set "$tmp/argument.jsonl"
# Takes of unknown outcome among many: two elements are missing at the end, which one take cannot explain.
for x in "queue enqueue dequeue" "stack push pop" "priority-queue insert delete-min"; do
	# shellcheck disable=SC2086
	set -- $x
	for lost in 1 2; do
		awk -v put="$2" -v take="$3" -v lost=$lost 'function op(f, arg, out, status) { printf "{\"process\":%d,\"f\":\"%s\",\"key\":\"k\",\"value\":%s,\"output\":%s,\"status\":\"%s\",\"start\":%d,\"end\":%d}\n", t % 7, f, arg, out, status, t, t + 25; t += 10 }
		BEGIN { for (i = 100; i < 500; i++) { if (i == 120) op(take, "null", "null", "info"); op(put, "\"" i "\"", "null", "ok")
			if (i < 300 || i >= 300 + lost) op(take, "null", "\"" i "\"", "ok") }
			t += 50; op(take, "null", "\"\"", "ok") }' >"$tmp/unknown.jsonl"
		t $((lost - 1)) 'of 80[01] operations is (not )?linearizable' "$1: $lost missing, one unknown take among 800 operations" -model "$1" -budget 1000 -timeline none "$tmp/unknown.jsonl"
	done
done
# Four keys, five processes, ordered by "after" alone: as strong as the processes' own order.
awk 'BEGIN { srand(3); for (i = 0; i < 600; i++) { p = int(rand() * 5); k = int(rand() * 4); put = rand() < .5
	printf "{\"id\":%d,\"process\":%d,\"f\":\"%s\",\"key\":\"%d\",\"value\":%s,\"output\":%s%s}\n", i, p, put ? "put" : "get", k, put ? "\"v" i "\"" : "null", put ? "null" : "\"" v[k] "\"", p in last ? ",\"after\":[" last[p] "]" : ""
	if (put) v[k] = "v" i
	last[p] = i } }' >"$tmp/keys.jsonl"
t 0 'is consistent with the given order' "several keys in the given order" -budget 100k "$tmp/keys.jsonl"
t 0 'is sequentially consistent' "and in that of the processes" -budget 100k -order process "$tmp/keys.jsonl"
# Each awk has its own random numbers, so the first value of key 0 is looked up.
stale=$(grep -m 1 -oP '"put","key":"0","value":\K"v[0-9]+"' "$tmp/keys.jsonl")
sed 's/"id":599,.*/"id":599,"process":9,"f":"get","key":"0","value":null,"output":'"$stale"',"after":[598,597,596,595,594,593,592]}/' "$tmp/keys.jsonl" >"$tmp/keys-bad.jsonl"
t 1 'reason: .* in every order of these [0-9] operations' "a few operations of several keys tell why not" -timeline none "$tmp/keys-bad.jsonl"
# The order of the lines says nothing where "after" gives the order: a thousand operations of sixteen processes, with and without times.
for x in "queue enqueue dequeue" "stack push pop"; do
	# shellcheck disable=SC2086
	set -- $x
	for times in 0 1 few; do # few: none, and five values
		awk -v put="$2" -v take="$3" -v lifo="$([ "$1" = stack ] && echo 1)" -v times=$times 'function r(n) { x = x * 16807 % 2147483647; return x % n }
		BEGIN { x = 7; for (i = 0; i < 1000; i++) { p = r(16); in_ = r(2)
			if (in_) { a = "\"v" (times == "few" ? i % 5 : i) "\""; out = "null"; e[last++] = a } else { a = "null"; out = first == last ? "\"\"" : lifo ? e[--last] : e[first++] }
			printf "%d\t{\"id\":%d,\"process\":%d,\"f\":\"%s\",\"key\":\"k\",\"value\":%s,\"output\":%s%s%s}\n", r(1000000), i, p, in_ ? put : take, a, out,
				p in before ? ",\"after\":[" before[p] "]" : "", times == 1 ? ",\"start\":" 10 * i - r(900) ",\"end\":" 10 * i + 1 + r(900) : ""
			before[p] = i } }' | sort -n | cut -f 2 >"$tmp/shuffled.jsonl"
		t 0 "of 1000 operations is $([ $times = 1 ] && echo linearizable || echo consistent)" "$1: shuffled lines, times: $times" -budget 1000 "$tmp/shuffled.jsonl"
	done
done
# Two values only, in a stack: elements go one by one all the same, as long as the last take could still return what it could before.
awk 'function op(f, arg, out) { printf "{\"process\":%d,\"f\":\"%s\",\"key\":\"k\",\"value\":%s,\"output\":%s,\"start\":%d,\"end\":%d}\n", t % 3, f, arg, out, t, t + 15; t += 10 }
	BEGIN { for (i = 0; i < 25; i++) { op("push", "\"a\"", "null"); op("push", "\"b\"", "null"); t += 20; op("pop", "null", "\"" (i % 2 ? "a" : "b") "\""); t += 20 }
	op("push", "\"b\"", "null"); t += 20; op("pop", "null", "\"a\"") }' >"$tmp/two.jsonl"
t 1 'reason: out of order: .* returned "a", but in every order of these 3 operations the next one out is "b"; other elements' "three of seventy operations with two values" -timeline none "$tmp/two.jsonl"
# Hundreds of operations with three values, about four at once, and one wrong result late: a few operations show it, in little time.
while read -r m x ops; do
	awk -v x="$x" -v ops="$ops" 'function r(n) { x = x * 16807 % 2147483647; return x % n }
	BEGIN { k = split(ops, f, " "); first = last = 1000
		for (i = 0; i < 600; i++) { o = f[1 + r(k)]; v = "v" r(3); out = "null"
			if (o ~ /push-front/) e[--first] = v; else if (o ~ /push/) e[last++] = v
			else { out = first == last ? "" : o ~ /front/ ? e[first++] : e[--last]; if (i > 450 && out && !bad) { out = "v" (substr(out, 2) + 1) % 3; bad = 1 }; out = "\"" out "\"" }
			printf "{\"process\":%d,\"f\":\"%s\",\"key\":\"k\",\"value\":%s,\"output\":%s,\"start\":%d,\"end\":%d}\n", i % 9, o, o ~ /push/ ? "\"" v "\"" : "null", out, 100 + 10 * i - r(25), 101 + 10 * i + r(25) } }' >"$tmp/three.jsonl"
	t 1 'minimal counterexample, [2-6] of 600 operations' "$m, three values: $x" -budget 100k -timeline none "$tmp/three.jsonl"
done <<'X'
stack 11 push pop
stack 18 push pop
deque 11 push-front push-back pop-front pop-back
X
# Values that are written twice leave it to the search, and the reason is plain all the same.
awk 'BEGIN { for (i = 0; i < 40; i++) printf "{\"process\":0,\"f\":\"add\",\"value\":\"e%d\",\"start\":%d,\"end\":%d}\n", i % 39, 2 * i, 2 * i + 1
	printf "{\"process\":1,\"f\":\"read\",\"output\":["; for (i = 0; i < 39; i++) if (i != 5) printf "%s\"e%d\"", i ? "," : "", i; print "],\"start\":90,\"end\":91}" }' >"$tmp/lost.jsonl"
t 1 'lost element: .*without "e5"' "a lost element among repeated ones" -model set -timeline none "$tmp/lost.jsonl"
awk 'BEGIN { for (i = 0; i < 40; i++) printf "{\"process\":0,\"f\":\"add\",\"value\":%d,\"start\":%d,\"end\":%d}\n", 1 + i % 2, 2 * i, 2 * i + 1
	print "{\"process\":1,\"f\":\"read\",\"output\":10000,\"start\":90,\"end\":91}" }' >"$tmp/sum.jsonl"
t 1 'wrong sum: .*at least 60 and at most 60' "a sum that no additions make" -model counter -timeline none "$tmp/sum.jsonl"
echo '{"process":0,"f":"cas","key":"x","value":["b","a"],"output":false,"start":0,"end":9}
{"process":1,"f":"get","key":"x","output":"a","start":1,"end":2}' >"$tmp/cas.jsonl"
t 1 'never written: process 1.s get \(line 2\) returned "a"' "a cas that failed writes nothing" -timeline none "$tmp/cas.jsonl"
printf '{"type":"invoke","process":0,"f":"put","key":"x","value":"1","time":100}\n{"type":"ok","process":0,"f":"put","key":"x","time":110}\n{"type":"invoke","process":1,"f":"get","key":"x","time":1}\n{"type":"ok","process":1,"f":"get","key":"x","value":"1","time":2}\n' >"$tmp/unsorted.jsonl"
t 0 '^warning: the events of .* are not sorted by time' "lines in another order than their times" "$tmp/unsorted.jsonl"
t 2 '57: delete-min\("p"\) = "13"' "what the longest attempt left out" -history "$tmp/hard.jsonl" -budget 3k
t 0 '2 operations \(2 ok\), 2 processes, 1 key, at most 1 at once' "sizes are told first" "$tmp/good.jsonl"
t 0 'dequeue\("q"\) = "1-0" +\["1-0"\] -> \[\]' "the witness shows states" --history="$tmp/good.jsonl"
t 1 'value never written: process 2.s dequeue \(line 3\) returned "9-9"' "a bad history" -history "$tmp/bad.jsonl"
if [ -s "$tmp/bad.jsonl.html" ]; then ok 'the timeline is written beside it'; else not_ok 'the timeline is written beside it' 'no timeline beside the history'; fi
t 2 'undecided after' "a spent budget is unknown" -history "$tmp/hard.jsonl" -budget 3k
t 2 'undecided after 200000 configurations' "little memory costs time, never the verdict" -history "$tmp/hard.jsonl" -memory 2M -budget 200000
t 2 'time: -timeout' "the safety net" -history "$tmp/hard.jsonl" -budget 100G -timeout 300ms
t 125 'wrong.jsonl:3:44: history \(model queue\): operation "pop" is not one of dequeue, enqueue' "an unknown operation" -history "$tmp/wrong.jsonl" -model queue
t 125 'broken.jsonl:1:34: expected a value' "malformed input has line and column" -history "$tmp/broken.jsonl"
sed 's/"1-0","time":648263/17,"time":648263/' "$tmp/good.jsonl" >"$tmp/type.jsonl"
t 125 'type.jsonl:4:68: history \(model queue\): operation "dequeue": output 17 is not a string' "a wrong type has line and column" -history "$tmp/type.jsonl" -model queue
printf '[{"type":"invoke","f":"pop"},\n {"type":"invoke",\n  "value":[1], "f":"put"}]' >"$tmp/pretty.json"
t 125 'pretty.json:3:20: history \(model stack\): operation "put" is not one of' "in a file that is laid out, too" -history "$tmp/pretty.json" -model stack
sed 's/$/\r/' "$tmp/good.jsonl" >"$tmp/crlf.jsonl"
t 0 'is linearizable \(model queue\)' "lines that end in CR LF" -history "$tmp/crlf.jsonl"
printf 'INFO  jepsen.util - 0\t:invoke\t:write\t3\r\nINFO  jepsen.util - 0\t:ok\t:write\t3\r\n' >"$tmp/crlf.log"
t 0 '1 operation \(1 ok\)' "in a log" -history "$tmp/crlf.log"
printf ':nemesis\t:info\t:start\tnil\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t7\n' >"$tmp/history.txt"
t 1 "process 0's read \(line 2\) returned 7" "Jepsen's history.txt" "$tmp/history.txt" -model register -timeline none
for before in 'INFO [2019-04-17 17:38:16,855] jepsen worker 0 - jepsen.util ' '2021-02-26 23:39:01,300{GMT} INFO [jepsen worker 1] jepsen.util: '; do
	sed "s/^/$before/; 1i 2021-02-26 INFO [jepsen test runner] jepsen.core: Relative time begins now\n\t:valid? true" "$tmp/history.txt" >"$tmp/jepsen.log"
	t 1 "process 0's read \(line 4\) returned 7" "and a log: $before" "$tmp/jepsen.log" -model register -timeline none
done
printf '; none\r\n{:type :invoke, :f :write, :value 3, :process 0}\r\n{:type :ok, :f :write, :value 3, :process 0}\r\n' >"$tmp/crlf.edn"
t 0 '1 operation \(1 ok\)' "in EDN" -history "$tmp/crlf.edn"
printf '#_ {:type :none}\n{:type :invoke, :f :write, :value #{1 #_9 2}, :process 0}\n{:type :ok, :f :write, :value #{2 1}, :process 0} #_[1]\n' >"$tmp/discard.edn"
t 0 '1 operation \(1 ok\)' "forms of EDN that do not count" -history "$tmp/discard.edn"
printf '#jepsen.history.Op{:type :invoke, :f :write, :value 3, :process 0}\n#jepsen.history.Op{:type :ok, :f :write, :value 3, :process 0}\n#jepsen.history.Op{:type :info, :f :kill, :process :nemesis}\n' >"$tmp/record.edn"
t 0 '1 operation \(1 ok\)' "records of EDN" -history "$tmp/record.edn"
t 0 ' 1 nemesis event ignored' "and one event of the nemesis" -history "$tmp/record.edn"
cat >"$tmp/tuples.edn" <<'X'
{:process 0, :type :invoke, :f :write, :value [1 3]}
{:process 0, :type :ok, :f :write, :value [1 3]}
{:process 1, :type :invoke, :f :write, :value [2 5]}
{:process 1, :type :ok, :f :write, :value [2 5]}
{:process 2, :type :invoke, :f :cas, :value [2 [5 6]]}
{:process 2, :type :fail, :f :cas, :value [2 [5 6]]}
{:process 0, :type :invoke, :f :read, :value [1 nil]}
{:process 0, :type :ok, :f :read, :value [1 3]}
X
t 0 '^key 1 \(2 operations\): linearizable' "keys of jepsen.independent" -history "$tmp/tuples.edn"
t 0 '^note: all values are \[key value\]' "are said to be such" -history "$tmp/tuples.edn"
sed '8s/1 3/1 5/' "$tmp/tuples.edn" >"$tmp/tuples-bad.edn"
t 1 '^key 1 .*not linearizable' "and each is checked on its own" -history "$tmp/tuples-bad.edn" -timeline none
sed '8s/1 3/2 5/' "$tmp/tuples.edn" >"$tmp/tuples-other.edn"
t 125 'tuples-other.edn:8:1: .*its completion is of key 2, but it was invoked with key 1' "a result of another key is an error" -history "$tmp/tuples-other.edn"
sed '8s/\[1 3\]/3/' "$tmp/tuples.edn" >"$tmp/tuples-bare.edn"
t 1 'returned 3, which no operation wrote' "results without keys: pairs are values" -history "$tmp/tuples-bare.edn" -timeline none
printf '{:process 0, :type :invoke, :f :write, :value [1 3]}\n{:process 0, :type :ok, :f :write, :value [1 3]}\n{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value [1 3]}\n' >"$tmp/pairs.edn"
t 0 'write\(1, 3\) +nil -> \[1 3\]' "a register of pairs is one" -history "$tmp/pairs.edn"
printf '{:process 0, :type :invoke, :f :write, :value [1 3]}\n{:process 0, :type :ok, :f :write, :value [1 3]}\n{:process 0, :type :invoke, :f :cas, :value [1 [3 4]]}\n{:process 0, :type :ok, :f :cas, :value [1 [3 4]]}\n' >"$tmp/unread.edn"
t 0 '^key 1 \(2 operations\): linearizable' "keys of which nothing is read" -history "$tmp/unread.edn"
echo '#jepsen.history.Op 5' >"$tmp/record.edn"
t 125 "record.edn:1:20: expected an operation's map" "a tag on something else" -history "$tmp/record.edn"
sed 's/"f":"[a-z]*"/"f":3/' "$tmp/good.jsonl" >"$tmp/name.jsonl"
t 125 "name.jsonl:1:44: expected an operation's name \(a string\)" "a name that is a number" -history "$tmp/name.jsonl"
for x in '' '\n\n' '; nothing\n' '[]' '\357\273\277\r\n'; do
	# shellcheck disable=SC2059
	printf "$x" >"$tmp/empty"
	t 2 'has no operations: nothing was checked' "an empty history, written '$x'" -q -history "$tmp/empty"
done
echo '{"type":"invoke","process":1,"f":"enqueue","value":1}' >"$tmp/open.jsonl"
for model in set-final set-full counter-bounds total-queue causal-register; do
	t 2 'no operation completed' "an empty history is no evidence for $model" -model $model -history "$tmp/empty"
done
t 2 'no operation completed' "an open operation is no evidence" -model total-queue -history "$tmp/open.jsonl"
printf '0 :invoke :read nil\n0 :ok :read nil\n' >"$tmp/spaces.txt"
t 125 'history.txt needs tabs' "a history.txt with spaces" -history "$tmp/spaces.txt"
t 125 'README.md:1:1: expected a history' "a file that is none" -history README.md
t 125 'LICENSE:1:1: expected a history' "a text that might be a log" -history LICENSE
t 125 'no -model was given, and no model has all' "an operation that no guess fits" -history "$tmp/wrong.jsonl"
sed 's/enqueue/acquire/; s/dequeue/release/' "$tmp/good.jsonl" >"$tmp/locks.jsonl"
t 125 'fit several models: -model mutex, owner-mutex, .*, semaphore, lease$' "operations of several models" -history "$tmp/locks.jsonl"
while IFS='|' read -r why text; do
	printf '%b' "$text" >"$tmp/odd"
	t 125 "odd:$why" "malformed: $why" -history "$tmp/odd"
done <<'X'
2:1: expected '}' for the '{' on line 1, found the end|{:type :invoke, :f :read\n
2:1: expected '"' for the '"' on line 1|{:type :invoke, :f "read\n
1:8: expected a :type that is one of .*here it is :okk|{:type :okk, :f :read, :value 3, :process 0}
1:21: expected one of "ok", "info", "fail", found '"invoke"'|{"f":"put","status":"invoke"}
1:1: .*without a name|{:type :invoke, :process 0}
1:9: expected one of "invoke", .*, found '"INVOKE"'|{"type":"INVOKE","f":"put"}
1:34: expected an operation's name \(a string\), found '3'|{"type":"invoke","process":0,"f":3,"value":"1"}
1:50: expected a value, found 'NaN'|{"type":"invoke","process":0,"f":"write","value":NaN}
1:28: expected one "f" only|{"type":"invoke","f":"put","f":"get","process":0}
1:34: expected ##NaN|{:type :invoke :f :write :value [##Foo] :process 0}
X
printf '#jepsen.history.Op{:type :invoke :f :write :value ##NaN :process 0}\n#jepsen.history.Op{:type :ok :f :write :value ##NaN :process 0}' >"$tmp/record.edn"
t 0 '1 operation .1 ok' "records, and numbers that are none" -history "$tmp/record.edn"
printf '\357\273\277' | cat - "$tmp/record.edn" >"$tmp/bom.edn"
t 0 '1 operation .1 ok' "EDN with a byte order mark" -history "$tmp/bom.edn"
printf '\357\273\2770\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n' >"$tmp/bom.txt"
t 0 '1 operation .1 ok' "a log with a byte order mark" -history "$tmp/bom.txt"
t 0 'no effect with model register; use -model causal-register' "a causal level for a register" -history "$tmp/bom.txt" -consistency causal
t 125 'cannot open' "no such file" -history "$tmp/none.jsonl"
t 129 'no -history given' "no history"
t 129 "unknown option '-hist'" "an unknown option" -hist x
t 129 'unknown model' "an unknown model" -history "$tmp/good.jsonl" -model quue
t 129 "option '-consistency strong': unknown consistency level" "an unknown level" -history "$tmp/good.jsonl" -consistency strong
t 129 "needs a value" "a missing value" -history
t 129 "is not one of realtime, process" "an unknown order" -history "$tmp/good.jsonl" -order time
t 129 "option '-budget many': invalid number" "a bad number" -history "$tmp/good.jsonl" -budget many
while IFS='|' read -r pattern options; do
	# shellcheck disable=SC2086 # words
	t 129 "$pattern" "a bad command line: $options" $options "$tmp/good.jsonl"
done <<X
option '-order realtime,none': none cannot be combined with another order|-order realtime,none
option '-order ': '' is not one of|-order=
option '-order process,': '' is not one of|-order process,
option '-order ,process': '' is not one of|-order ,process
option '-group 0': must be from 2 to 256|-group 0
option '-group 1000': must be from 2 to 256|-group 1000
option '-j 17': must be from 1 to 16|-j 17
option '-j 0': must be from 1 to 16|-j 0
-initial:1:1: expected a value|-initial x
model log: the initial value is not an integer|-model log -initial null
model queue: the initial value is not a list|-model queue -initial 5
model queue: the initial value.s element 2 is not an item|-model queue -initial ["1",2]
model queue: the initial value.s element 1 is not an item|-model queue -initial [""]
model cas: the initial value is not a string|-model cas -initial 5
model counter: the initial value is out of range|-model counter -initial 9223372036854775807
only one of them can be standard output|-json - -timeline -
unexpected argument|$tmp/bad.jsonl
unexpected argument '-q'|-- $tmp/bad.jsonl -q
unknown model 'lease2'|-model lease2
X
t 0 '^ok' "-- ends the options" -q -- "$tmp/good.jsonl"
t 0 '^ok.*model queue' "options on both sides of the file, with two dashes and =" --model=queue "$tmp/good.jsonl" --q
t 129 "option '-format --': expected" "-- as a value does not end the options" -format -- "$tmp/good.jsonl"
t 129 "unknown option '-modle'; did you mean '-model'" "a misspelt option" -modle queue "$tmp/good.jsonl"
cp "$tmp/good.jsonl" "$tmp/-q"
t 125 "cannot open '-q'" "and what follows is a file" -- -q
t 1 '<!doctype html>' "a timeline on standard output" -history "$tmp/bad.jsonl" -timeline -
for x in '-group 3' -negative-balances '-consistency read-committed' '-keys linearizable'; do
	# shellcheck disable=SC2086 # words
	t 0 "^note: ${x% *} has no effect with model queue" "an option that says nothing: $x" $x "$tmp/good.jsonl"
done
printf '{"process":0,"f":"acquire"}\n' >"$tmp/one.jsonl"
t 1 'initially the state is held by 5' "a lock that is held at first" -model lock -initial 5 "$tmp/one.jsonl" -timeline none
t 129 'the initial value is not true' "a mutex has no holder" -model mutex -initial 5 "$tmp/one.jsonl"
printf '{"process":0,"f":"generate","output":7}\n' >"$tmp/ids.jsonl"
t 129 'the initial value is not a list' "ids begin with a list" -model ids -initial 5 "$tmp/ids.jsonl"
t 0 'is valid' "an id that was free" -model ids -initial '[5]' "$tmp/ids.jsonl"
t 1 'duplicate: id 7 .*taken from the start' "an id that was taken" -model ids -initial '[5,7]' -timeline none "$tmp/ids.jsonl"
t 0 '^note: -initial has no effect with model list-append' "lists begin empty" -initial 5 "$tmp/reads.edn"
printf '{"process":0,"f":"put","key":"x","value":"1"}\n{"process":1,"f":"get","key":"x","output":"1"}\n' >"$tmp/timeless.jsonl"
t 0 'warning: the operations of .*timeless.jsonl. have no times .*all of them are treated as concurrent' "operations without times are said to be concurrent" "$tmp/timeless.jsonl"
printf '{"type":"invoke","process":0,"f":"put","key":"x","value":"1"}\n{"type":"info","process":0,"f":"put"}\n{"type":"invoke","process":1,"f":"get","key":"x"}\n' >"$tmp/open.jsonl"
t 2 'warning: no operation of .*open.jsonl. completed: nothing was checked' "a history in which nothing completed" "$tmp/open.jsonl"
sed 's/}$/,"time":1}/' "$tmp/timeless.jsonl" >"$tmp/when.jsonl"
t 125 'when.jsonl:1:1: a whole operation .* needs "start" and "end"' "a time that is no interval" "$tmp/when.jsonl"
sed '1s/}$/,"start":1,"end":2}/' "$tmp/timeless.jsonl" >"$tmp/when.jsonl"
t 125 'when.jsonl:2:18: the operation has no "start", but others do' "a time that is missing" "$tmp/when.jsonl"
while IFS='|' read -r what member; do
	printf '{"type":"invoke","process":0,"f":"read"}\n{"type":"ok","process":0,"f":"read",%s}\n' "$member" >"$tmp/member.jsonl"
	t 125 "member.jsonl:2:37: expected the $what" "$member in an event" "$tmp/member.jsonl"
done <<'X'
"value" of the completion|"output":5
"type" alone|"status":"fail"
"time" of the "invoke" event|"start":5
"time" of the completion|"end":5
X
echo '{:type :invoke, :f :read, :process 0} {:type :ok, :f :read, :process 0, :output 5}' >"$tmp/member.edn"
t 125 'member.edn:1:73: expected the :value of the completion for what was returned' "the same in EDN" "$tmp/member.edn"
for m in multi-register list-append rw-register long-fork; do
	printf '{"type":"invoke","process":0,"f":"txn","value":[["r","x",null]]}\n{"type":"ok","process":0,"f":"txn","value":null}\n' >"$tmp/untold.jsonl"
	t 125 'untold.jsonl:1:34: .* its completion lacks the value that was read' "reads of which nothing was told, of $m" -model $m "$tmp/untold.jsonl"
done
printf '{"type":"invoke","process":0,"f":"acquire","value":10,"time":10}\n{"type":"ok","process":0,"f":"acquire","time":%d}\n' 2 >"$tmp/clock.jsonl"
t 125 'clock.jsonl:2:1: .*"acquire": the clock runs backwards: it ended at 2, after an event at 10 .line 1' "a lease whose clock runs backwards" -model lease "$tmp/clock.jsonl"
printf '{"f":"put","key":"x","value":5}\n' >"$tmp/number.jsonl"
t 125 'value 5 is not a string .histories with "id" or "key" count as simrun.s own' "why a value must be a string" "$tmp/number.jsonl"
for m in queue list-append bank; do
	printf '{"type":"invoke","process":0}\n' >"$tmp/nameless.jsonl"
	[ $m = list-append ] && continue # f may be missing there
	t 125 "nameless.jsonl:1:1: history .model $m.: an operation without a name" "no name, of $m" -model $m "$tmp/nameless.jsonl"
done
printf '{"type":"invoke","process":0,"f":"txn","value":[["r","x",null]]}\n{"type":"info","process":0,"f":"txn","value":[["r","x",null]]}\n' >"$tmp/unread.jsonl"
t 2 'model     list-append \(guessed' "transactions of which no read is known" "$tmp/unread.jsonl"
printf '{"process":0,"f":"add","key":"s","value":"a","start":0,"end":1}\n{"process":1,"f":"read","key":"s","output":["a","a"],"start":2,"end":3}\n' >"$tmp/twice-in.jsonl"
t 1 'duplicate element: process 1.s read \(line 2\) shows twice "a"' "a set that shows an element twice" -timeline none "$tmp/twice-in.jsonl"
t 1 'not sequentially consistent' "the same by search" -timeline none -model set -initial '["a"]' -order process "$tmp/twice-in.jsonl"
printf '{"process":0,"f":"put","key":"x","value":"\\ud800","start":0,"end":1}\n{"process":1,"f":"get","key":"x","output":"\\ud801","start":2,"end":3}\n{"process":1,"f":"get","key":"x","output":"\377","start":4,"end":5}\n' >"$tmp/surrogates.jsonl"
t 1 'get\("x"\) = "\\ud801"' "strings that differ look different" -timeline none -v "$tmp/surrogates.jsonl"
if [ "$($check -j x "$tmp/good.jsonl" 2>&1 | wc -l)" = 1 ]; then ok 'is one mistake'; else not_ok 'is one mistake' 'a bad number is told twice'; fi
$check "$tmp/good.jsonl" 2>"$tmp/out" >/dev/full
equal 'a verdict that cannot be written is no success' "$? $(grep -c 'cannot write standard output' "$tmp/out")" '125 1'
t 0 'usage: simrun check' "help" -h
t 0 '"verdict":"linearizable".*"witness":\[0,1\]' "JSON on standard output" -history "$tmp/good.jsonl" -json -
t 0 '"verdict":"sequentially consistent".*"verdict":"sequentially consistent"' "which says no more than was checked" -history "$tmp/good.jsonl" -order process -json -
t 0 'key ..q..","cls":"ok","verdict":"sequentially consistent"' "nor does the page" -history "$tmp/good.jsonl" -order process -timeline -
t 1 '"verdict":"not linearizable".*"minimal":\[1\]' "JSON of a violation" -history "$tmp/bad.jsonl" -json - -timeline none
t 0 'order     each process' "process order" -history "$tmp/good.jsonl" -order process
answers 0 'standard input' '^ok .*\b2 operations' sh -c "$check -history - <'$tmp/good.jsonl'"
t 125 'does not fit into -memory' "a file beyond memory is refused, and why" -history "$tmp/big.jsonl" -memory 1M
awk 'BEGIN { for (i = 0; i < 20000; i++) printf "{\"type\":\"invoke\",\"process\":0,\"f\":\"read\",\"value\":null}\n{\"type\":\"ok\",\"process\":0,\"f\":\"read\",\"value\":{\"a\":%d,\"b\":%d}}\n", i, 100 - i }' >"$tmp/bank.jsonl"
t 0 'read as a stream: 40000 events' "a bank is read as a stream" -history "$tmp/bank.jsonl" -model bank -memory 1M -negative-balances
t 1 'negative-value: the read on line 204 ' "and judged" -history "$tmp/bank.jsonl" -model bank -memory 1M
t 125 'a cycle: operation 0' "a cycle in the order" -history "$tmp/cycle.jsonl"

# Processes and their order.
echo '{"type":"invoke","process":0,"f":"put","key":"a","value":"1","id":0}
{"type":"info","process":0,"f":"put","key":"a","value":"1","id":0}
{"type":"invoke","process":0,"f":"put","key":"a","value":"2","id":1}
{"type":"ok","process":0,"f":"put","key":"a","value":null,"id":1}
{"type":"invoke","process":0,"f":"get","key":"a","id":2}
{"type":"ok","process":0,"f":"get","key":"a","value":"2","id":2}
{"type":"invoke","process":0,"f":"get","key":"a","id":3}
{"type":"ok","process":0,"f":"get","key":"a","value":"1","id":3}' >"$tmp/late.jsonl"
t 0 'is linearizable' "an unknown write takes effect late" -history "$tmp/late.jsonl"
t 0 'is sequentially consistent' "in the order of its process, too" -history "$tmp/late.jsonl" -order process
echo '{"process":0,"f":"get","key":"a","output":"1","start":30,"end":40}
{"process":0,"f":"put","key":"a","value":"1","start":10,"end":20}' >"$tmp/whole.jsonl"
t 0 'is sequentially consistent' "whole operations have their processes' order by time, not by line" -history "$tmp/whole.jsonl" -order process
t 0 'is linearizable' "which fits real time" -history "$tmp/whole.jsonl" -order realtime,process
echo '{"process":0,"f":"read","key":"x","output":["1"]}
{"process":0,"f":"add","key":"y","value":"1"}
{"process":0,"f":"add","key":"x","value":"1"}' >"$tmp/set.jsonl"
t 1 'key "x" \(2 operations\): not sequentially consistent' "process order by way of another key" -history "$tmp/set.jsonl" -order process -timeline none
echo '{"process":0,"f":"read","key":"x","output":["1"]}
{"process":0,"f":"read","key":"y","output":[]}
{"process":1,"f":"read","key":"y","output":["1"]}
{"process":1,"f":"read","key":"x","output":[]}
{"process":2,"f":"add","key":"x","value":"1"}
{"process":3,"f":"add","key":"y","value":"1"}' >"$tmp/set.jsonl"
t 1 "all keys .*: not sequentially consistent" "sets of several keys that do not fit together" -history "$tmp/set.jsonl" -order process -timeline none
echo '{"id":0,"process":0,"f":"put","key":"x","value":"a","start":0,"end":1}
{"id":1,"process":1,"f":"put","key":"x","value":"b","status":"fail","after":[0],"start":2,"end":3}
{"id":2,"process":1,"f":"get","key":"x","output":"","start":4,"end":5}' >"$tmp/through.jsonl"
t 1 'stale read' "an edge by way of an operation that failed" -history "$tmp/through.jsonl" -order process -timeline none
sed -i 's/"fail"/"info"/' "$tmp/through.jsonl"
t 1 'stale read' "or may have" -history "$tmp/through.jsonl" -order process -timeline none
sed -i 's/"start":4,"end":5/"start":3,"end":5/' "$tmp/through.jsonl"
t 0 'is sequentially' "but not to one that began before it ended" -history "$tmp/through.jsonl" -order process
for x in 's/"put","key":"a","value":null/"get","key":"a","value":null/ "f" is "get", but its invocation.s is "put"' \
	's/"key":"a","value":null/"key":"b","value":null/ "key" is "b", but its invocation.s is "a"' \
	's/0,"f":"put","key":"a","value":null/5,"f":"put","key":"a","value":null/ "process" is 5, but its invocation.s is 0'; do
	sed "${x%%/ \"*}/" "$tmp/late.jsonl" >"$tmp/other.jsonl"
	t 125 "other.jsonl:4:1: the completion's ${x#*/ } \(line 3\)" "a completion of another operation" -history "$tmp/other.jsonl"
done
# A completion says of its operation what the invocation said: MODEL|WHERE and what is wrong (ok: nothing)|type f value, a line each
while IFS='|' read -r model wrong events; do
	for format in json edn log; do
		echo "$events" | tr ';' '\n' | case $format in
		json) sed -E 's/^(\w+) (\S+) (.*)/{"type":"\1","process":0,"f":"\2","value":\3}/' ;;
		edn) sed -E 's/^(\w+) (\S+) (.*)/{:type :\1 :process 0 :f :\2 :value \3}/; s/null/nil/g' ;;
		log) sed -E 's/^(\w+) (\S+) (.*)/INFO  jepsen.util - 0\t:\1\t:\2\t\3/; s/null/nil/g' ;;
		esac >"$tmp/twofold.$format"
		case $wrong in ok) t 0 '^ok' "$model as invoked, in $format: $events" -model "$model" -history "$tmp/twofold.$format" ;;
		*) t 125 "twofold.$format:2:[0-9]+: .*its completion says $wrong \(line 1\)" "$model not as invoked, in $format: $events" \
			-model "$model" -history "$tmp/twofold.$format" ;;
		esac
	done
done <<'X'
register|6, but it was invoked with 5|invoke write 5;ok write 6
register|6, but it was invoked with 5|invoke write 5;info write 6
register|ok|invoke write 5;ok write null;invoke write 5;ok write 5;invoke read null;ok read 5
cas-register|\[1 3\], but it was invoked with \[1 2\]|invoke cas [1, 2];ok cas [1, 3]
cas-register|\[1 3\], but it was invoked with \[1 2\]|invoke cas [1, 2];fail cas [1, 3]
cas-register|ok|invoke cas [1, 2];fail cas "timed-out";invoke write 1;ok write 1
register|4, but it was invoked with 3|invoke read 3;ok read 4
queue|2, but it was invoked with 1|invoke enqueue 1;ok enqueue 2
counter|2, but it was invoked with 1|invoke add 1;ok add 2
mutex|"b", but it was invoked with "a"|invoke acquire "a";ok acquire "b"
list-append|none in its micro-operation 2, but it was invoked with .*"r".*|invoke txn [["append", "x", 1], ["r", "x", null]];ok txn [["append", "x", 1]]
list-append|.*"append" "x" 2.* in its micro-operation 1, but .*|invoke txn [["append", "x", 1]];ok txn [["append", "x", 2]]
list-append|.* in its micro-operation 1, but it was invoked with none|invoke txn [];ok txn [["append", "x", 1]]
list-append|.* in its micro-operation 1, but .*|invoke txn [["r", "x", null]];ok txn [["r", "y", []]]
list-append|ok|invoke txn [["append", "x", 1], ["r", "x", null]];ok txn [["append", "x", 1], ["r", "x", [1]]]
rw-register|.* in its micro-operation 1, but .*|invoke txn [["w", "x", 1]];info txn [["w", "x", 2]]
multi-register|.* in its micro-operation 1, but .*|invoke txn [["write", "x", 1]];ok txn [["write", "x", 2]]
X
for x in 'put "7"/' 'put ""' 'put null' 'put true' 'put "6"'; do
	v=${x#put }
	printf '{"type":"invoke","process":0,"f":"put","key":"x","value":"6","id":0}\n{"type":"ok","process":0,"f":"put","key":"x","value":%s,"id":0}\n' "${v%/*}" >"$tmp/put.jsonl"
	case $v in */*) t 125 'put.jsonl:2:54: .*output "7" is not one of nothing .null or ""., true, and the value again: "6"' "a put of $v" -history "$tmp/put.jsonl" ;;
	*) t 0 '^ok' "a put of \"6\" that completes with $v" -history "$tmp/put.jsonl" ;; esac
done

awk 'BEGIN { n = 20000
	for (i = 0; i < n; i++) printf "{\"process\":%d,\"f\":\"put\",\"key\":\"x\",\"value\":\"%d\",\"id\":%d,\"start\":%d,\"end\":%d,\"after\":[%s]}\n", i, i, i, i, n + i, i % 20 < 19 ? i + 1 : "" }' >"$tmp/chain.jsonl"
t 0 'is linearizable' "many edges against the order of lines" -history "$tmp/chain.jsonl" -q

if ${CC:-cc} -shared -fPIC -I. -o "$tmp/max.so" examples/model/max_register.c; then
	t 0 'max 3 -> max 7' "a model of one's own" -history examples/model/good.jsonl -model "$tmp/max.so"
	t 1 'impossible result: process 1.s read \(line 7\) returned 3, but in every order of these 3 operations the state before it is max 7' "which rejects" -history examples/model/bad.jsonl -model "$tmp/max.so" -timeline none
	printf '{"process":%d,"f":"%s","key":"m","value":%s,"output":%s,"start":%d,"end":%d}\n' 0 write 3 null 0 1 1 write 7 null 2 9 2 read null 7 3 4 2 read null 3 5 6 0 write 9 null 7 8 >"$tmp/open.jsonl"
	t 1 'longest linearizable prefix: before (the end of )?line 4, 4 of 5 operations invoked' "and the prefix, a write of which has not returned" -history "$tmp/open.jsonl" -model "$tmp/max.so" -timeline none
	printf '{"f":"%s","%s":%d,"start":%d,"end":%d}\n' write value 3 1 2 write value 7 3 4 read output 0 5 6 >"$tmp/own.jsonl"
	t 1 'minimal counterexample, 2 of 3' "one write is enough" -model "$tmp/max.so" -timeline none "$tmp/own.jsonl"
	sed "s/if (op->f\[0\] == 'w') /if (*op->output \&\& op->f[0] == 'w')/" examples/model/max_register.c | ${CC:-cc} -shared -fPIC -I. -o "$tmp/crash.so" -x c -
	t 125 'the model crashed at operation "write" with input [0-9] and output NULL' "whose crash is told as its own" -model "$tmp/crash.so" -timeline none "$tmp/open.jsonl"
	t 125 'operation "enqueue" is not one of read, write' "and has its operations" -history "$tmp/good.jsonl" -model "$tmp/max.so"
	sed 's/"value":3,"time":20/"value":"x","time":20/' examples/model/good.jsonl >"$tmp/typed.jsonl"
	t 125 'typed.jsonl:[0-9]+:[0-9]+: history \(model max-register\): operation "write": its value is not an integer' "and its own check" -history "$tmp/typed.jsonl" -model "$tmp/max.so"
fi

printf '{"process":0,"f":"write","value":1,"start":0,"end":1}\n{"process":0,"f":"read","start":2,"end":3}\n' >"$tmp/nil.jsonl"
t 1 '^    0: read\(\) = nil  \[t 2..3, line 2\]' "what a read returned is shown when it is nil, too" -history "$tmp/nil.jsonl" -timeline none
t 1 '^    0: write\(1\)  \[t 0..1, line 1\]' "and of a write only what it wrote" -history "$tmp/nil.jsonl" -timeline none

printf '{"process":0,"f":"get","key":"</script><b>","output":"</script><i>","start":0,"end":1}\n' >"$tmp/tags.jsonl"
t 1 'returned "</script><i>", which no operation wrote' "values are shown as they are" -history "$tmp/tags.jsonl" -timeline "$tmp/tags.html"
if [ "$(grep -c '</script>' "$tmp/tags.html")" = 1 ] && ! grep -q '<i>"' "$tmp/tags.html"; then ok 'and do not break out of the page'; else not_ok 'and do not break out of the page' 'a value breaks out of the page'; fi

# A read of what nobody adds, where there is nothing but reads.
echo '{"process":0,"f":"read","key":"x","output":["1"],"start":0,"end":1}' >"$tmp/set.jsonl"
t 1 'value never written' "a set that nobody adds to" -model set -history "$tmp/set.jsonl" -timeline none
t 1 'not sequentially consistent' "nor in a search" -model set -history "$tmp/set.jsonl" -order process -initial '[]' -timeline none

# Of 200 operations that may be next, the last one is right; or none.
for x in 199 200; do
	awk -v x=$x 'BEGIN { for (i = 0; i < 200; i++) printf "{\"type\":\"invoke\",\"process\":%d,\"f\":\"acquire\",\"id\":%d}\n", i, i
		for (i = 0; i < 2; i++) printf "{\"type\":\"%s\",\"process\":%d,\"f\":\"release\",\"id\":900}\n", i ? "ok" : "invoke", x }' >"$tmp/next.jsonl"
	t $((x - 199)) "$([ $x = 199 ] && echo 'is linearizable' || echo 'minimal counterexample, 1 of 201')" "one of many operations, the last: client $x" -history "$tmp/next.jsonl" -model lock -timeline none
done

# A reason does not take longer than a verdict: a counter's wrong sum, behind 60,000 operations.
awk 'BEGIN { for (i = 0; i < 60000; i++) printf "{\"process\":%d,\"f\":\"%s\",\"key\":\"c\",\"value\":%s,\"output\":%s,\"start\":%d,\"end\":%d}\n",
	i % 8, i % 2 ? "read" : "add", i % 2 ? "null" : 1, i % 2 ? (i < 59990 ? int(i / 2) + 1 : 7) : "null", i * 10, i * 10 + (i % 2 ? 9 : 15) }' >"$tmp/sum.jsonl"
# The unit is the CPU time for reading the file, which follows the host's speed. The reason takes about 12 of them.
# shellcheck disable=SC2086
if timeout 300 $check -q -timeline none -history "$tmp/sum.jsonl" -stats 2>&1 |
	awk '$1 == "read" && $11 == "explain" { quick = $12 < 200 * $2 } END { exit !quick }'; then r=0; else r=1; fi
if [ $r = 0 ]; then ok 'a reason for a long history'; else not_ok 'a reason for a long history' 'a reason for a long history takes long'; fi

# One long key: each state is large, and there are as many of them as operations. Copied each time, this is 4 GB and more.
while read -r model put take; do
	awk -v put="$put" -v take="$take" 'BEGIN { n = 50000
		for (i = 0; i < n; i++) printf "{\"process\":0,\"f\":\"%s\",\"key\":\"k\",\"value\":\"%06d\",\"output\":null,\"start\":%d,\"end\":%d}\n", put, i, 2 * i, 2 * i + 1
		if (take == "read" || take == "get") {
			printf "{\"process\":0,\"f\":\"%s\",\"key\":\"k\",\"output\":%s", take, take == "read" ? "[" : "\""
			for (i = 0; i < n; i++) printf take == "read" ? "%s\"%06d\"" : "%s%06d", take == "read" && i ? "," : "", i
			printf "%s,\"start\":%d,\"end\":%d}\n", take == "read" ? "]" : "\"", 2 * n, 2 * n + 1
		} else for (i = 0; i < n; i++)
			printf "{\"process\":0,\"f\":\"%s\",\"key\":\"k\",\"value\":null,\"output\":\"%06d\",\"start\":%d,\"end\":%d}\n", take, i, 2 * (n + i), 2 * (n + i) + 1
	}' >"$tmp/long.jsonl"
	# shellcheck disable=SC3045,SC2086 # dash has it; words
	(ulimit -v 1000000 && exec $check -q -model "$model" -history "$tmp/long.jsonl") >"$tmp/out" 2>&1
	equal "one long key of model $model" "$? $(grep -c '^ok ' "$tmp/out")" '0 1'
done <<'X'
set add read
append append read
kv-append append get
queue enqueue dequeue
deque push-back pop-front
priority-queue insert delete-min
X

# Files that are none, and values that cannot be read.
t 125 "cannot read '/': Is a directory" "a folder" -history /
printf '\037\213\010\000' >"$tmp/x.gz"
t 125 'x.gz:1:1: expected a history, not a compressed file' "a compressed file" -history "$tmp/x.gz"
echo '{"process":0,"f":"write","value":1e9999999999,"output":null,"start":0,"end":1}' >"$tmp/far.jsonl"
t 125 '^simrun: [^ ]*far.jsonl:1:34: expected a number with an exponent below' "an exponent out of range" -history "$tmp/far.jsonl" -model register
sed 's/"read"/"put"/' "$tmp/bank.jsonl" >"$tmp/put.jsonl"
t 125 'put.jsonl:1:34: history \(model bank\): operation "put" is not one of' "an unknown operation in a stream" -history "$tmp/put.jsonl" -model bank -memory 1M
# What a stream's completions say is held against their invocations, however far away those are.
{ echo '{"type":"invoke","process":0,"f":"transfer","value":{"from":"a","to":"b","amount":5}}'; sed 's/,"process":0/,"process":1/' "$tmp/bank.jsonl"
	echo '{"type":"ok","process":0,"f":"transfer","value":{"from":"a","to":"b","amount":6}}'; } >"$tmp/spoilt.jsonl"
t 125 'spoilt.jsonl:40002:49: .*its completion says .*6.*but it was invoked with .*5.*line 1' "a completion that contradicts, in a stream" -history "$tmp/spoilt.jsonl" -model bank -memory 1M
sed '40002s/transfer/read/' "$tmp/spoilt.jsonl" >"$tmp/other.jsonl"
t 125 'other.jsonl:40002:1: the completion.s "f" is "read", but its invocation.s is "transfer" \(line 1\)' "another operation's, in a stream" -history "$tmp/other.jsonl" -model bank -memory 1M
sed '40002s/"process":0/"process":2/' "$tmp/spoilt.jsonl" >"$tmp/other.jsonl"
t 125 'other.jsonl:40002:1: a completion without an open invocation' "nobody's, in a stream" -history "$tmp/other.jsonl" -model bank -memory 1M
sed '40002s/"ok"/"invoke"/' "$tmp/spoilt.jsonl" >"$tmp/other.jsonl"
t 125 'other.jsonl:40002:1: the process invokes .* \(line 1\) is open' "two at once, in a stream" -history "$tmp/other.jsonl" -model bank -memory 1M
t 129 'initial value is not an integer' "a total that is no number" -history "$tmp/bank.jsonl" -model bank -memory 1M -initial null
awk 'BEGIN { for (i = 0; i < 20000; i++) printf "{\"process\":0,\"f\":\"read\",\"value\":null,\"output\":{\"a\":%d,\"b\":100000000}}\n", i }' >"$tmp/whole.jsonl"
t 125 'whole operations without "type" are not read as a stream' "whole operations in a stream" -history "$tmp/whole.jsonl" -model bank -memory 1M
# A bank's verdict and its reasons do not depend on -memory. In front of 30,000 other reads: "type id process f value; …"
awk 'BEGIN { for (i = 100; i < 30100; i++) printf "{\"type\":\"invoke\",\"id\":%d,\"process\":0,\"f\":\"read\",\"value\":null}\n{\"type\":\"ok\",\"id\":%d,\"process\":0,\"f\":\"read\",\"value\":{\"a\":5,\"b\":5}}\n", i, i }' >"$tmp/filler.jsonl"
while IFS='|' read -r want pattern first last; do
	for x in "$first" "$last"; do
		echo "$x" | tr ';' '\n' | sed -E '/./!d; s/^(\w+) (\S+) (\S+) (\S+) (.*)/{"type":"\1","id":\2,"process":\3,"f":"\4","value":\5}/; s/"f":"-",//'
		[ "$x" = "$last" ] || cat "$tmp/filler.jsonl"
	done >"$tmp/both.jsonl"
	for memory in 1M 1G; do
		t "$want" "$pattern" "a bank with -memory $memory: $first … $last" -model bank -memory $memory -timeline none "$tmp/both.jsonl"
		grep -aoE '^ok |^(simrun|[a-z]+-[a-z]+):.*' "$tmp/out" | sed 's|, on line .*||' >"$tmp/both.$memory"
	done
	equal 'with the same words' "$(<"$tmp/both.1M")" "$(<"$tmp/both.1G")"
done <<'X'
0|^ok|invoke 1 1 read null;ok 1 1 read {"a":10,"b":0}|invoke 2 1 transfer {"from":"a"};ok 2 1 transfer null
0|^ok|invoke 1 1 read null|ok 1 1 - {"a":10,"b":0}
0|^ok|invoke 1 1 transfer {"from":"a"}|ok 1 1 transfer {"from":"a"}
0|^ok|invoke 1 1 read null|fail 1 1 read null
1|^nil-balance: the read on line 60002 shows no balance of account "b"|invoke 1 1 read null|ok 1 1 read {"a":10,"b":null}
1|^wrong-total: .* a total of 11, not 10|invoke 1 1 read null|ok 1 1 read {"a":11}
1|^wrong-total: .* not -?[0-9]+$|invoke 1 1 read null|ok 1 1 read {"a":9223372036854775807,"b":9223372036854775807}
1|^negative-value: .* shows account "a" below zero|invoke 1 1 read null|ok 1 1 read {"a":-1,"b":11}
125|60002:1: the completion.s "process" is 2, but its invocation.s is 1 .line 1.|invoke 1 1 read null|ok 1 2 read {"a":10}
125|60002:1: the completion.s "f" is "transfer", but|invoke 1 1 read null|ok 1 1 transfer null
125|60003:1: operation id 1 was used before|invoke 1 1 read null;ok 1 1 read {"a":10}|invoke 1 1 read null
125|60002:1: a completion .by id. without an open invocation|invoke 1 1 read null|ok 2 1 read {"a":10}
125|60003:1: a completion .by id. without an open invocation|invoke 1 1 read null;ok 1 1 read {"a":10}|ok 1 1 read {"a":10}
125|60002:[0-9]+: .*its completion says .*3.*, but it was invoked with .*2|invoke 1 1 transfer {"a":2}|info 1 1 transfer {"a":3}
125|60002:[0-9]+: .*output \[\] is not an object of balances|invoke 1 1 read null|ok 1 1 read []
125|60002:[0-9]+: .*balance "x" is not an integer|invoke 1 1 read null|ok 1 1 read {"a":"x"}
125|60002:[0-9]+: expected .*, found|invoke 1 1 read null|ok 1 1 read {"a"}
X
sed '2s/"id"/"after":[100],"id"/' "$tmp/filler.jsonl" >"$tmp/after.jsonl"
t 125 'after.jsonl:2:1: "after" is not read as a stream: raise -memory' "edges in a stream" -model bank -memory 1M "$tmp/after.jsonl"
(echo '['; sed '$!s/$/,/' "$tmp/filler.jsonl"; echo ']') >"$tmp/array.json"
t 125 'does not fit into -memory' "an array is no stream" -model bank -memory 1M "$tmp/array.json"
# Large transactions are compared with themselves as well.
for last in '["r","k69",[]]' '["r","same",["b","a"]]'; do
	awk -v last="$last" 'BEGIN { printf "{\"process\":0,\"f\":\"txn\",\"output\":["
		for (i = 0; i < 70; i++) printf "[\"append\",\"k%d\",\"v\"],", i
		for (i = 0; i < 40; i++) printf "[\"append\",\"many\",\"%d\"],", i
		printf "[\"append\",\"same\",\"a\"],[\"append\",\"same\",\"b\"],%s]}\n", last }' >"$tmp/large.jsonl"
	case $last in *'["b","a"]'*) also=', reordered-appends' ;; *) also= ;; esac
	t 1 "serializable: internal$also\$" "a large transaction: $last" -history "$tmp/large.jsonl" -model list-append -timeline none
done

echo '{"process":0,"f":"txn","value":[["append","x","1"]]}
{"process":1,"f":"txn","value":[["append","x","1"]]}' >"$tmp/twice.jsonl"
t 1 'T0 \(client 0, ok\) \[append x "1"\]; T1 \(client 1, ok\) \[append x "1"\]$' "what was appended twice is shown" -history "$tmp/twice.jsonl" -timeline none

echo '{"process":0,"f":"txn","output":[["append","x","1"]],"id":0}
{"process":1,"f":"txn","value":[["r","x",null]],"output":[["r","x",[]]],"id":1,"after":[0]}' >"$tmp/after.jsonl"
t 1 'not strict-serializable: G-single-realtime$' "transactions in an order that is given" -history "$tmp/after.jsonl" -model list-append -consistency strict-serializable -timeline none
t 0 'note: -order has no effect with model list-append' "which -order does not change" -history "$tmp/after.jsonl" -model list-append -order process
register() { # writes and reads of x, one after another: "PROCESS w|r VALUE" each
	i=0
	for step; do
		# shellcheck disable=SC2086 # words
		set -- $step
		for type in invoke ok; do
			printf '{"type":"%s","process":%s,"f":"txn","value":[["%s","x",%s]],"id":%d}\n' $type "$1" "$2" "$3" $i
		done
		i=$((i + 1))
	done | sed '/invoke.*"r"/s/,[^,]*]]/,null]]/'
}
register "0 w 1" "0 w 2" "1 r 1" >"$tmp/stale.jsonl"
register "0 w 1" "1 r 1" "1 r null" >"$tmp/back.jsonl"
register "0 w 1" "1 w 2" "0 r 2" >"$tmp/fresh.jsonl"
strict="-consistency strict-serializable -timeline none"
# shellcheck disable=SC2086 # words
{
	t 1 'strict-serializable: cyclic-versions-realtime$' "a stale read of a register" $strict "$tmp/stale.jsonl"
	t 0 '^strongest.*: strong-read-committed, strong-session-serializable' "which weaker levels allow" -timeline none "$tmp/stale.jsonl"
	t 1 'cyclic-versions: x is not linearizable: an older version .*; T1 .*w x 2.*; T2 .*r x 1' "which a linearizable one does not have" $strict -keys linearizable "$tmp/stale.jsonl"
	t 1 'strict-serializable: G-single-realtime$' "nor one that keeps the order of processes" $strict -keys sequential "$tmp/stale.jsonl"
	t 1 'cyclic-versions: x is not sequentially consistent: .*; T1 .*r x 1.*; T2 .*r x nil' "an initial version that comes back" $strict -keys sequential "$tmp/back.jsonl"
	for keys in any sequential linearizable; do
		t 0 '^ok' "registers that are as they should be: -keys $keys" $strict -keys $keys "$tmp/fresh.jsonl"
	done
}
for x in "1 2" "2 3" "3 1"; do
	echo "{\"process\":${x% *},\"f\":\"txn\",\"output\":[[\"r\",\"x\",${x% *}],[\"w\",\"x\",${x#* }]]}"
done >"$tmp/round.jsonl"
t 1 '^cyclic-versions: .*; T1 .*r x 2, w x 3.*; T2 .*r x 3, w x 1.*; T0 .*r x 1, w x 2' "all of a cycle of versions, the model guessed" -timeline none "$tmp/round.jsonl"
printf '{"process":0,"f":"acquire","key":"l","value":10,"start":0,"end":1}\n{"process":0,"f":"renew","key":"l","value":10,"start":30,"end":31}\n' >"$tmp/late.jsonl"
t 1 "after it ran out: process 0's renew" "a lease that is renewed too late" -model lease -timeline none "$tmp/late.jsonl"
# What the explanations say: of a prefix as it was then, of an order without real time.
lines() { printf '%s\n' "$@" >"$tmp/told.jsonl"; }
lines '{"type":"invoke","process":2,"f":"get","key":"q","id":0}' '{"type":"invoke","process":0,"f":"put","key":"q","value":"a","id":1}' \
	'{"type":"ok","process":0,"f":"put","key":"q","id":1}' '{"type":"invoke","process":0,"f":"get","key":"q","id":2}' \
	'{"type":"ok","process":0,"f":"get","key":"q","value":"","id":2}' '{"type":"invoke","process":0,"f":"put","key":"q","value":"c","id":4}' \
	'{"type":"ok","process":0,"f":"put","key":"q","id":4}' '{"type":"ok","process":2,"f":"get","key":"q","value":"c","id":0}'
t 1 "reason: stale read: process 0's get .line 4." "an operation that was open when it failed is not blamed" -timeline none "$tmp/told.jsonl"
lines '{"type":"invoke","process":0,"f":"enqueue","key":"k","value":"d","id":1}' '{"type":"ok","process":0,"f":"enqueue","key":"k","id":1}' \
	'{"type":"invoke","process":0,"f":"dequeue","key":"k","id":3}' '{"type":"invoke","process":1,"f":"dequeue","key":"k","id":4}' \
	'{"type":"ok","process":1,"f":"dequeue","key":"k","value":"","id":4}' '{"type":"ok","process":0,"f":"dequeue","key":"k","value":"","id":3}'
t 1 'longest linearizable prefix: before line 6, 3 of 3' "it may have done anything until then" -timeline none "$tmp/told.jsonl"
lines '{"process":0,"f":"get","key":"x","output":"a","start":1,"end":2}' '{"process":1,"f":"put","key":"x","value":"a","start":3,"end":4}' \
	'{"process":1,"f":"get","key":"x","output":"","start":5,"end":6}'
t 1 "reason: stale read: process 1's get .*of these 2 operations" "without real time nothing is cut off" -order process -timeline none "$tmp/told.jsonl"
lines '{"process":0,"f":"put","key":"x","value":"a","start":1,"end":2}' '{"process":0,"f":"get","key":"x","output":"a","start":3,"end":4}' \
	'{"process":0,"f":"get","key":"x","output":"","start":5,"end":6}'
t 1 'minimal counterexample, 2 of 3 operations' "what leads over an operation is kept without it" -order process -timeline none "$tmp/told.jsonl"
sed 's/"process":0,//' "$tmp/told.jsonl" >"$tmp/nobody.jsonl"
t 0 'sequentially consistent' "operations of nobody are not of one process" -order process -timeline none "$tmp/nobody.jsonl"
lines '{"process":0,"f":"put","key":"x","value":"a"}' '{"process":0,"f":"get","kye":"x","output":""}'
t 125 'told.jsonl:2:.*an operation has no "key", but others do' "a key that is misspelled" "$tmp/told.jsonl"
lines '{"process":0,"f":"get","key":"x","output":""}' '{"process":0,"f":"put","key":"x","value":"a"}' '{"process":0,"f":"put","key":"x","value":""}'
t 0 'is sequentially consistent' "the first value is written again" -order process "$tmp/told.jsonl"
t 129 "option '-keys all': expected any, sequential or linearizable" "an unknown kind of keys" -keys all "$tmp/good.jsonl"
t 0 'note: -consistency has no effect with model queue' "nor a level what is no transaction" -history "$tmp/good.jsonl" -consistency read-committed
sed 's/"id":0/"id":0,"after":[1]/' "$tmp/after.jsonl" >"$tmp/round.jsonl"
t 125 'a cycle: operation [01]' "a cycle among transactions" -history "$tmp/round.jsonl" -model list-append

# Logs and watches: MODEL|FINDING|operations, one a line: process f key value output start end
while IFS='|' read -r model finding ops; do
	echo "$ops" | tr ';' '\n' | awk '{ printf "{\"process\":%s,\"f\":\"%s\",\"key\":\"%s\",\"value\":%s,\"output\":%s,\"start\":%s,\"end\":%s}\n", $1, $2, $3, $4, $5, $6, $7 }' |
		sed -E 's/"output":(fail|info)/"status":"\1"/' >"$tmp/log.jsonl"
	case $finding in valid) want=0 ;; *output*) want=125 ;; *) want=1 ;; esac
	t $want "$finding" "$model: $finding" -history "$tmp/log.jsonl" -model "$model" -timeline none
done <<'X'
log|lost: the poll on line 5 continues at offset 2 after 0 .*, and no poll returns offset 1|0 send p "a" 0 0 1;0 send p "b" 1 2 3;0 send p "c" 2 4 5;1 poll p null [[0,"a"]] 6 7;1 poll p null [[2,"c"]] 8 9
log|valid|0 send p "a" 0 0 1;0 send p "b" 1 2 3;0 send p "c" 2 4 5;1 poll p null [[0,"a"]] 6 7;1 poll p null [[2,"c"]] 8 9;2 poll p null [[1,"b"]] 8 9
log|phantom: .*"a", which no operation sent|0 send q "a" 0 0 1;1 poll p null [[0,"a"]] 6 7
log|aborted: .*"a", whose send \(line 2\) failed|0 send q "a" 0 0 1;0 send p "a" fail 2 3;1 poll p null [[0,"a"]] 6 7
log|phantom: .*which was sent only afterwards|1 poll p null [[0,"a"]] 0 1;0 send p "a" 0 2 3
log|valid|0 send p "a" 0 0 1;0 send p "a" 1 2 3;1 poll p null [[0,"a"],[1,"a"]] 4 5
log|duplicate: "a" is at offset 1 .*but was written less often|0 send p "a" 0 0 1;0 send p "a" 1 2 3;1 poll p null [[0,"a"],[1,"a"],[2,"a"]] 4 5
log|valid|0 send p "b" 1 2 3;1 poll p null [[1,"b"]] 6 7;1 poll p null [[0,"a"]] 4 5;0 send p "a" 0 0 1
watch|duplicate: "a" is at revision 5 .* revision 6 .*written once|0 put x "a" 5 0 1;1 watch x 1 [[5,"x","a"],[6,"x","a"]] 2 3
watch|valid|0 put x "a" 5 0 1;0 delete x null 6 2 3;0 put x "a" 7 4 5;1 watch x 1 [[5,"x","a"],[6,"x",null],[7,"x","a"]] 6 7
watch|phantom: .*shows nil at revision 6, but the delete on line 2 says that it changed nothing|0 put x "a" 5 0 1;0 delete x null null 2 3;1 watch x 1 [[5,"x","a"],[6,"x",null]] 6 7
watch|valid|0 put x "a" 5 0 1;0 delete x null null 2 3;2 delete x null 6 2 3;1 watch x 1 [[5,"x","a"],[6,"x",null]] 6 7
watch|phantom: .*which was written only afterwards|1 watch x 1 [[1,"x","a"]] 0 1;0 put x "a" 1 2 3
watch|valid|1 get x null "" 0 1;0 put x "a" 1 2 5;1 get x null "a" 3 4;0 delete x null 2 6 7;1 get x null null 8 9
watch|valid|0 put x "a" info 0 1;1 get x null "a" 2 3;1 put x "b" 2 4 5;2 put x "a" info 6 7;1 watch x 3 [[3,"x","a"]] 8 9
watch|wrong-get: .*line 2|0 put x "a" fail 0 1;1 get x null "a" 2 3
watch|wrong-get: .*line 3|0 put x "a" 1 0 1;0 delete x null 2 2 3;1 get x null "a" 4 5
watch|wrong-get: .*order of their revisions|0 put x "a" 1 0 3;2 put x "b" 2 0 3;1 get x null "a" 4 5
watch|wrong-get: .*a watch has shown|0 put x "a" info 0 1;1 watch x 1 [[1,"x","a"]] 2 3;1 get x null null 4 5
watch|wrong-get: .*line 4|0 put x "a" info 0 1;2 put x "a" info 0 1;1 watch x 1 [[1,"x","a"]] 2 3;1 get x null null 4 5
watch|wrong-get|0 put x "a" 1 0 9;2 put y "b" 2 0 9;1 get y null "b" 2 3;1 get x null null 4 5
watch|output "1" is not an integer \(the revision\)|0 put x "a" "1" 0 1
X

# Where clients of a log begin is not known if nobody says it.
printf '%s\n' '{"process":0,"f":"send","value":"a","output":0,"start":0,"end":1}' '{"process":0,"f":"send","value":"b","output":1,"start":2,"end":3}' \
	'{"process":1,"f":"poll","output":[[1,"b"]],"start":4,"end":5}' >"$tmp/began.jsonl"
t 2 'no poll returns offset 0 \(line 1\), .*unless clients began after it' "the first entry of a log is not seen" -history "$tmp/began.jsonl"
t 2 '"note":"no poll returns offset 0 \(line 1\)' "which JSON tells, too" -history "$tmp/began.jsonl" -json -
t 1 'lost: the poll on line 3 continues at offset 1, and no poll returns offset 0, which holds "a"' "and is lost" -history "$tmp/began.jsonl" -initial 0 -timeline none

# Reasons in words where no monitor knows a pattern: MODEL|REASON|operations, one a line: process f value output start end
while IFS='|' read -r model reason ops; do
	echo "$ops" | tr ';' '\n' | awk '{ printf "{\"process\":%s,\"f\":\"%s\",\"key\":\"k\",\"value\":%s,\"output\":%s,\"start\":%s,\"end\":%s}\n", $1, $2, $3, $4, $5, $6 }' >"$tmp/why.jsonl"
	t 1 "reason: $reason" "a reason in words: $model, $reason" -history "$tmp/why.jsonl" -model "$model" -timeline none
done <<'X'
mutex|two holders: process 2.s acquire \(line 2\) succeeded, .* is held|1 acquire null true 0 1;2 acquire null true 2 3;1 release null null 4 5
owner-mutex|not the holder: process 2.s release \(line 2\) .*no earlier operation makes possible.* free|1 acquire null null 0 1;2 release null null 2 3
reentrant-mutex|two holders: process 2.s acquire \(line 3\) .* held by 1|1 acquire null null 0 1;1 acquire null null 2 3;2 acquire null true 4 5
fenced-mutex|fence of the past: process 2.s acquire \(line 3\) .* free, fence 5|1 acquire null 5 0 1;1 release null null 2 3;2 acquire null 4 4 5
fenced-mutex|fence of the past: process 1.s acquire \(line 3\) .* fence 0|1 acquire null 0 0 1;1 release null null 2 3;1 acquire null 0 4 5
fenced-mutex|fence of the past: process 1.s acquire \(line 3\) .* fence 5|1 acquire null 5 0 1;1 release null null 2 3;1 acquire null 0 4 5
reentrant-fenced-mutex|another fence: process 1.s acquire \(line 2\) .* held by 1, fence 5|1 acquire null 5 0 1;1 acquire null 6 2 3
reentrant-fenced-mutex|two holders: process 2.s acquire \(line 2\) .* held by 1, fence 5|1 acquire null 5 0 1;2 acquire null 6 2 3
mutex|not the holder: it was released 2 times, and acquired only 1|1 acquire null true 0 4;2 release null true 1 6;1 release null true 5 7
mutex|two holders: process 1.s acquire .line 3. .* .line 4. .*; others that make no difference are left out|1 acquire null true 0 4;2 release null true 1 6;1 acquire null true 5 9;2 acquire null true 7 10
reentrant-mutex|two holders: process 1.s acquire .line 1. succeeded and process 2.s acquire .line 2. succeeded|1 acquire null true 0 4;2 acquire null true 1 6;1 acquire null true 5 9
reentrant-fenced-mutex|not both: process 1.s acquire .line 1. succeeded and process 1.s acquire .line 2. succeeded|1 acquire null 5 0 4;1 acquire null 6 1 6
semaphore|no permit left: these 3 took 3 permits and gave 1 back, and there was 1|1 acquire 1 null 0 5;2 acquire 2 null 1 6;1 release 1 null 0 7
semaphore|no permit left: process 2.s acquire \(line 2\)|1 acquire 1 null 0 1;2 acquire 1 null 2 3
lease|two holders: process 2.s acquire \(line 2\) succeeded, .* is held by 1 until 10|1 acquire 100 true 0 1;2 acquire 100 true 2 3
priority-queue|out of order: process 2.s delete-min \(line 3\) returned "b", but a smaller value was present whenever it could take effect: process 1.s insert \(line 1\)|1 insert "a" null 0 1;1 insert "b" null 2 3;2 delete-min null "b" 4 5
deque|lost element: process 2.s pop-front \(line 2\) found nothing|1 push-front "a" null 0 1;2 pop-front null "" 2 3
multi-register|impossible result: process 2.s txn \(line 2\) .*no earlier operation makes possible.* "x"=nil|1 txn [["write","x",1]] null 0 1;2 txn [["read","x",null]] [["read","x",0]] 2 3
register|value never written: process 1.s read \(line 2\) returned 5|1 write 1 null 0 1;1 read null 5 2 3
register|stale read: process 2.s read \(line 3\) returned 1 although process 1.s write \(line 2\) wrote 2 before it started|1 write 1 null 0 1;1 write 2 null 2 3;2 read null 1 4 5
queue|delivered twice|1 enqueue "a" null 0 1;1 dequeue null "a" 2 3;2 dequeue null "a" 4 5
queue|out of order|1 enqueue "a" null 0 1;1 enqueue "b" null 2 3;1 dequeue null "b" 4 5;2 dequeue null "a" 6 7
set|lost element|1 add "a" null 0 1;1 read null [] 2 3
counter|wrong sum|1 add 1 null 0 1;1 read null 3 2 3
X

# What was there from the beginning was not put in by an operation, but is there. MODEL|INITIAL|REASON|what two operations took
while IFS='|' read -r model initial reason one two; do
	# shellcheck disable=SC2086 # words
	printf '{"process":0,"f":"%s","key":"k","output":"%s","start":%d,"end":%d}\n' $one 0 1 $two 2 3 >"$tmp/first.jsonl"
	t 1 "reason: $reason" "elements that were there at first: $model, $reason" -history "$tmp/first.jsonl" -model "$model" -initial "$initial" -timeline none
done <<'X'
queue|["a","b"]|out of order: process 0.s dequeue \(line 1\) returned "b"|dequeue b|dequeue a
queue|["a"]|delivered twice: .* which was there only once|dequeue a|dequeue a
stack|["a","b"]|out of order: process 0.s pop \(line 1\) returned "a"|pop a|pop b
deque|["a","b"]|value never written: process 0.s pop-back \(line 2\) returned "c"|pop-back b|pop-back c
priority-queue|["b","a"]|out of order: process 0.s delete-min \(line 1\) returned "b"|delete-min b|delete-min a
X

# What only "after" puts in order did not start when the other had ended. The last operation comes after one that failed, and that one
# after the first, which lasts longest: MODEL|REASON|first|last, each f value output
while IFS='|' read -r model reason first last; do
	awk -v first="$first" -v last="$last" 'function op(id, what, start, end, more, w) { split(what, w, " ")
		printf "{\"id\":%d,\"process\":%d,\"f\":\"%s\",\"key\":\"k\",\"value\":%s,\"output\":%s,\"start\":%d,\"end\":%d%s}\n", id, id, w[1], w[2], w[3], start, end, more }
	BEGIN { op(0, first, 0, 100); op(1, last, 1, 5, ",\"status\":\"fail\",\"after\":[0]"); op(2, last, 7, 8) }' >"$tmp/edges.jsonl"
	t 1 "reason: $reason" "an order that only edges give: $model, $reason" -history "$tmp/edges.jsonl" -model "$model" -timeline none
done <<'X'
kv|stale read: process 2.s get .* returned "", but in the given order it comes after process 0.s put \(line 1\), which wrote|put "a" null|get null ""
kv|value not written yet: process 0.s get .* returned "a" before process 2.s put \(line 3\), which wrote it, in the given order|get null "a"|put "a" null
append|lost element: .* without "a", which process 0.s append \(line 1\) had appended before it in the given order|append "a" null|read null []
set|lost element: .* without "a", which process 0.s add \(line 1\) had added before it in the given order|add "a" null|read null []
X

# The smallest failing history has a few operations, whichever the model: five clients take a lock 400 times, and then two have it.
for m in mutex owner-mutex reentrant-mutex fenced-mutex semaphore lease; do
	awk -v m=$m 'function op(c, f, o, s, e) { printf "{\"process\":%d,\"f\":\"%s\",\"value\":%s,\"output\":%s,\"start\":%d,\"end\":%d}\n", c, f, m == "lease" && f == "acquire" ? 100 : m == "semaphore" ? 1 : "null", o, s, e }
	function got(i) { return m == "fenced-mutex" ? i : "true" }
	BEGIN { n = 400
		for (i = 1; i <= n; i++) { op(i % 5, "acquire", got(i), 4 * i, 4 * i + 3); op(i % 5, "release", "true", 4 * i + 4, 4 * i + 6) }
		op(6, "acquire", got(n + 1), 4 * n + 8, 4 * n + 9); op(7, "acquire", got(n + 2), 4 * n + 10, 4 * n + 11) }' >"$tmp/lock.jsonl"
	t 1 'minimal counterexample, 2 of 802 operations' "two holders after many: $m" -history "$tmp/lock.jsonl" -model $m -timeline none
done
# Also where a search finds it among many orders (each value is written often), and where takes that are open may have taken anything.
awk 'function r(n) { x = x * 16807 % 2147483647; return x % n }
	function op(p, f, value, output) { t += 2; printf "{\"process\":%d,\"f\":\"%s\",\"key\":\"k\",\"value\":%s,\"output\":%s,\"start\":%d,\"end\":%d}\n", p, f, value, output, t, t + 1 }
	BEGIN { x = 3; v = ""; n = 90
		for (i = 0; i < n; i++) {
			p = r(5); a = "v" r(6); put = r(2)
			if (i == 10 || i == 20) op(0, "put", "\"w" i "\"", "null")
			if (i == n - 20) { op(1, "get", "null", "\"w20\""); op(1, "get", "null", "\"w10\"") }
			if (put) { op(p, "put", "\"" a "\"", "null"); v = a } else if (v) op(p, "get", "null", "\"" v "\"")
		} }' >"$tmp/many.jsonl"
t 1 'minimal counterexample, 4 of ' "four operations among many orders" -history "$tmp/many.jsonl" -order process -timeline none
awk 'BEGIN { for (i = 0; i < 60; i++) printf "{\"process\":0,\"f\":\"enqueue\",\"key\":\"k\",\"value\":\"%d\",\"start\":%d,\"end\":%d}\n", i % 15, 2 * i, 2 * i + 1
	for (i = 0; i < 30; i++) printf "{\"process\":1,\"f\":\"dequeue\",\"key\":\"k\",\"output\":\"%d\",\"start\":%d,\"end\":%d}\n", i % 15, 200 + 2 * i, 201 + 2 * i
	printf "{\"process\":2,\"f\":\"dequeue\",\"key\":\"k\",\"output\":\"0\",\"start\":300,\"end\":400}\n{\"process\":3,\"f\":\"dequeue\",\"key\":\"k\",\"output\":\"z\",\"start\":310,\"end\":320}\n" }' >"$tmp/open.jsonl"
t 1 'minimal counterexample, 1 of 92' "one operation, while another was open" -history "$tmp/open.jsonl" -timeline none
# A process that never waits for its answers: as many edges as operations, not their square.
awk 'BEGIN { for (i = 0; i < 60000; i++) printf "{\"process\":0,\"f\":\"txn\",\"value\":[[\"append\",\"x%d\",1]],\"output\":[[\"append\",\"x%d\",1]],\"start\":%d,\"end\":%d}\n", i, i, 10 * i, 10 * i + 15 }' >"$tmp/busy.jsonl"
whole=$check
check="prlimit --as=2000000000 $check"
t 0 '^ok .*60000 transactions' "a process that never waits, in little memory" -history "$tmp/busy.jsonl" -model list-append
check=$whole
echo '{"f":"write","value":1,"start":1,"end":2}
{"f":"read","output":null,"start":3,"end":4}' >"$tmp/nil.jsonl"
t 1 'returned nil' "a register that lost its value" -initial 0 "$tmp/nil.jsonl"
echo '{"type":"invoke","f":"read","id":0}
{"type":"ok","f":"read","value":null,"id":0}' >"$tmp/nil.jsonl"
t 1 'returned nil' "the same in events" -model cas-register -initial 0 "$tmp/nil.jsonl"
echo '[{:type :invoke :process 0 :f :read :value nil} {:type :ok :process 0 :f :read :value nil}]' >"$tmp/nil.edn"
t 0 '^ok' "Knossos's read of nil says nothing" -model register -initial 0 "$tmp/nil.edn"
echo '{"f":"poll","value":[[0,"never sent"]],"start":1,"end":2}' >"$tmp/poll.jsonl"
t 125 'poll.jsonl:1:21: .*is not null' "polls take nothing" -model log "$tmp/poll.jsonl"
echo '{"f":"get","key":"k","output":"never written","start":1,"end":2}
{"f":"watch","value":1,"result":[[1,"k","z"]],"start":3,"end":4}' >"$tmp/unchecked.jsonl"
t 1 '^no watch showed any change$' "what watch left unchecked" -timeline none "$tmp/unchecked.jsonl"
echo '{"f":"txn","value":[["r","x",null]],"output":[["r","x",5]],"start":1,"end":2}' >"$tmp/five.jsonl"
echo '{:type :ok :process 0 :f :txn :value [[:r :x 5]]}' >"$tmp/five.edn"
for f in five.jsonl five.edn; do
	t 125 "$f:1:.*read 5, which is not a list" "a read of no list in $f" -model list-append "$tmp/$f"
done
$check -h | grep '^  {.*"output"' >"$tmp/help.jsonl"
t 0 'history of 1 operation is linearizable' "the one-line history of -h is one" "$tmp/help.jsonl"
lines '{"f":"add","value":"a","node":1}' '{"f":"read","output":null}' '{"f":"read","ouptut":["z"]}' '{"f":"read"}'
t 0 '^warning: .*told.jsonl:3: operation "read" is ok but has no "output" \(misspelt.*and 1 more' "a misspelt output" -model set "$tmp/told.jsonl"
lines '{"type":"invoke","process":0,"f":"read"}' '{"type":"ok","process":0,"f":"read","vaule":5}'
t 0 '^warning: .*told.jsonl:2: .* has no "value"' "a misspelt value of a completion" -model register "$tmp/told.jsonl"
lines '{"f":"acquire","index":0}' '{"f":"release","ouptut":false}'
t 0 '^warning: .*told.jsonl:2: .* has no "output".*null$' "a misspelt output that is optional" -model mutex "$tmp/told.jsonl"
lines '{"id":0,"process":0,"f":"put","key":"x","value":"a"}' '{"id":1,"process":0,"f":"put","key":"x","value":"b","after":[0]}' \
	'{"id":2,"process":0,"f":"get","key":"x","output":"a","after":[1]}' '{"id":3,"process":0,"f":"get","key":"x","output":"z","after":[2]}'
t 1 'longest prefix consistent with the given order: 2 of 4' "a prefix by edges" -timeline none "$tmp/told.jsonl"
t 1 '"partial":\[0,1\],"prefix_operations":2,"prefix_complete":true' "in JSON, too" -json - -timeline none "$tmp/told.jsonl"
t 1 'longest sequentially consistent prefix: 2 of 4' "a prefix by processes" -order process -timeline none "$tmp/told.jsonl"
t 1 'longest prefix consistent with some order: 3 of 4' "a prefix without an order" -order none -timeline none "$tmp/told.jsonl"
lines '{"process":0,"f":"put","key":"x","value":"a"}' '{"process":0,"f":"get","key":"y","output":""}' \
	'{"process":1,"f":"put","key":"y","value":"a"}' '{"process":1,"f":"get","key":"x","output":""}'
t 1 'longest sequentially consistent prefix: 3 of 4' "a prefix of all keys" -order process -timeline none "$tmp/told.jsonl"
lines '{"f":"get","key":"x","output":"a"}' '{"f":"get","key":5,"output":1}' '{"f":"get","key":"y","output":null}'
t 0 'is valid' "a watched store at first" -model watch -initial '{"x":"a","5":1}' "$tmp/told.jsonl"
t 1 'wrong-get: .*line 3' "a key of it is lost" -model watch -initial '{"x":"a","5":1,"y":"b"}' -timeline none "$tmp/told.jsonl"
t 129 'the initial value is not an object' "a store is an object" -model watch -initial 5 "$tmp/told.jsonl"
awk 'function op(f, m, v) { printf "{\"process\":0,\"f\":\"%s\",\"key\":\"k\",\"%s\":\"%s\"}\n", f, m, v }
	BEGIN { for (i = 0; i < 12; i++) { bad = i == 4 || i == 9; op("push", "value", "a"); op("push", "value", "b")
		op("pop", "output", bad ? "a" : "b"); op("pop", "output", bad ? "b" : "a") } }' >"$tmp/twice.jsonl"
t 1 'minimal counterexample, 3 of 48' "several wrong results among repeated values" -order process -timeline none "$tmp/twice.jsonl"
printf '{"process":%d,"f":"%s","key":"%s","%s":"%s"}\n' 0 push x value a 0 push x value a 0 pop y output '' 1 push y value a 1 pop x output '' >"$tmp/twice.jsonl"
t 1 '"minimal":\[[0-9](,[0-9]){3}\],"minimal_complete":true' "repeated values across keys" -order process -json - -timeline none "$tmp/twice.jsonl"
lines '{"f":"delete-min","output":"a","start":1,"end":9}' '{"f":"insert","value":"a","start":2,"end":3}' \
	'{"f":"delete-min","output":"","start":4,"end":5}' '{"f":"delete-min","output":"a","start":6,"end":7}' \
	'{"f":"insert","value":"a","start":10,"end":11}'
t 1 'twice' "taken twice before it is put in again" "$tmp/told.jsonl"
# sums KEYS N: N additions to each key, and a read that misses one.
sums() {
	awk -v keys="$1" -v n="$2" 'BEGIN { for (k = 0; k < keys; k++) for (i = 0; i <= n; i++)
		printf "{\"key\":%d,\"f\":%s,\"start\":%d,\"end\":%d}\n", k, i < n ? "\"add\",\"value\":1" : "\"read\",\"output\":" (n - 1), 2 * i, 2 * i + 1 }' >"$tmp/sums.jsonl"
}
sums 1 10000
t 1 '^  small counterexample' "not called the smallest where the budget ended" -model counter -timeline none "$tmp/sums.jsonl"
sums 20 1500
t 1 '"minimal_complete":true.*"minimal_complete":false' "failing keys share a budget" -model counter -json - -timeline none "$tmp/sums.jsonl"
printf '{"process":%d,"f":"%s","value":100,"output":true,"start":%d,"end":%d}\n' 0 acquire 1 2 0 renew 3 4 0 renew 5 6 0 renew 7 8 1 acquire 9 10 >"$tmp/renewed.jsonl"
t 1 'minimal counterexample, 2 of 5' "renewals that make no difference" -model lease -timeline none "$tmp/renewed.jsonl"
t 129 'to load a file, use ./none.so' "a model file without a slash" -history "$tmp/good.jsonl" -model none.so
t 129 'cannot load model' "no such model file" -history "$tmp/good.jsonl" -model ./none.so
done_testing
