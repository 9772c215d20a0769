# shellcheck shell=bash disable=SC2154
# The conversations of 0.4.0 and 0.5.0 have no records. They keep their text, their excerpt and their comparison.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with conversation
cp "$release/tests/commands/conversation/shop.py" .
late=(-j 1 -runs 2 -shrink 2 -faults none -fault 'clog:from=shop,to=driver,on=shop,output=payment,for=3s')
run "$old" hunt -shard 1/1 -shard-dir .simrun/shards/s "${late[@]}" \
	sh -c 'SIMRUN_NODE=shop python3 -IS shop.py serve & sleep 0.1; python3 -IS shop.py pay'
ended 'a conversation: the release finds the second payment' 1 'paid twice'
find=$(sed -n 's/^reproduce: .* replay //p' "$out" | tail -n 1)
equal 'a conversation: it is stored with its comparison' "$(jq -s 'any(.difference)' "$find/conversation.jsonl")" true

events_of_page() { # BINARY
	"$1" export -html -o - "$find" | sed -n 's/^"conversation"://p' | jq -cn 'input[] | [.time_ns, .from, .to, .text, .source]'
}

has_both_payments() { # NAME
	says "$1 has the late reply" 'shop -> driver #1 +HTTP/1.1 200 OK; 1  \[arrives at [0-9.]+s, never read\]'
	says "$1 has the retry" \
		'driver -> shop #2 +POST /pay.*\[same request as on connection #1\]  \[sent 2 times; without faults, once\]'
	says "$1 has its reply" 'shop -> driver #2 +HTTP/1.1 200 OK; 2'
}

# These two only read the file. A replay then records it again.
alike 'a conversation: its page has every event' events_of_page
run "$new" merge .simrun/shards/s
has_both_payments 'a conversation: the merged find'
run "$new" replay -messages all "$find"
ended 'a conversation: it replays' 1 'the same run as recorded'
has_both_payments 'a conversation: the replay'
