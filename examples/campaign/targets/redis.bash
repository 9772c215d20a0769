# shellcheck shell=bash
# Sourced by cluster.sh for the names of the nodes, by campaign.sh for its faults, and by node.sh to be a node; $dir is theirs.
names='redis1 redis2'
asked=0 # the clients ask only the primary
faults=(-faults default,partition)

serve() { # number: becomes the server
	local follow=()
	[ "$1" = 1 ] || follow=(--replicaof 127.0.0.1 7301)
	mkdir -p "$dir/$1"
	exec redis-server --port $((7300 + $1)) --bind 127.0.0.1 --dir "$dir/$1" --save '' --appendonly yes --appendfsync always \
		--repl-diskless-sync-delay 0 "${follow[@]}"
}
