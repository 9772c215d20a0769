# shellcheck shell=bash disable=SC2154,SC2016 # variables of run.sh; scripts for guests
# The names of guessed nodes, and nodes that start nodes.

cc -o srv "$here/srv.c" && cp srv other

# The nodes of SCRIPT are the same under every seed.
named() { # NAME EXPECTED SCRIPT
	sim -seeds 1-5 -j 1 -faults none -json results.json sh -c "$3; sleep 1"
	equal "names: $1" "$status $(jq -c '.auto_nodes | sort' results.json | sort -u | jq -r 'join(", ")')" "0 $2"
}

three='srv1: ./srv 1, srv2: ./srv 2, srv3: ./srv 3'
named 'servers in a loop' "$three" 'for i in 1 2 3; do ./srv $i & done'
named 'the first listens last' 'srv1: ./srv 1 90000, srv2: ./srv 2' './srv 1 90000 & ./srv 2 & :'
named 'a wrapper' "$three" 'for i in 1 2 3; do env nice ./srv $i & done'
named 'a function that prepares' "$three" 'up() { mkdir d$1; sleep 0.1; ./srv $1; }; up 1 & up 2 & up 3 & :'
named 'one job for all' "$three" '(for i in 1 2 3; do ./srv $i & done; wait) & :'
named 'daemons' 'srv1: ./srv 1 90000 daemon, srv2: ./srv 2 0 daemon' './srv 1 90000 daemon; ./srv 2 0 daemon'
named 'other programs, named nodes and finished commands take no number' 'other1: ./other 1, srv1: ./srv 3' \
	'./srv; ./other 1 & SIMRUN_NODE=db ./srv 2 & ./srv 3 & :'
sim -faults none sh -c 'until [ -s listens ]; do :; done & ./srv 1 >listens & sleep 1; test -s listens'
equal 'names: a busy fork of the driver delays listen() only briefly' "$status $(count 'became node srv1: ')" '0 1'

sim -seeds 1-12 -j 1 -faults none -v sh -c './srv 1 & ./srv 2 & sleep 1'
equal 'names: the servers still listen in either order' \
	"$(grep -o 'listens as [12]' "$out_file" | paste - - | sort -u | wc -l)" 2

# harness.sh FIRST SECOND stays alive as the parent of both.
echo '$1 & sleep 1; $2 & sleep 99' >harness.sh
db='simrun start db -ip 10.0.0.2 -- sleep 99'
for order in "'./srv 1' '$db'" "'$db' './srv 1'"; do
	sim -faults crash:rate=1/s,downtime=1ms -faults exempt=db -fault crash:node=db,at=3s,downtime=1ms -json result.json \
		sh -c "sh harness.sh $order & sleep 5; simrun exec db true"
	equal "a guessed node with a named one: $order" "$status $(jq .faults.crash.applied result.json)" '0 1'
	equal 'it is not restarted, and the user is told' "$(count 'sh listens but is never restarted: it has started other nodes$')" 1
done
sim -faults none sh -c "simrun start outer -- sh harness.sh true '$db' & sleep 5"
equal 'a named node cannot start another' "$status $(count '^ERROR.*simrun start db: node outer cannot start another node')" '125 1'
sim -faults none sh -c "SIMRUN_NODE=db $db & sleep 1"
equal 'it may repeat its own name' "$status $(count ^PASS)" '0 1'
