# shellcheck shell=bash
# Sourced by the examples of sqlite: rows that are inserted one by one, and what is left of them.
# shellcheck source=examples/lib/acks.bash
. "$here/../lib/acks.bash"

# rows JOURNAL SYNCHRONOUS: 20 by a node, or more when it is started again, with these modes, each acknowledged; then all must be there.
rows() {
	local lost
	dir=$(mktemp -d)
	trap 'kill "$pid" 2>/dev/null; exec 9>&-; wait; rm -rf "$dir" "$acked"' EXIT
	export db=$dir/db
	sqlite3 "$db" "pragma journal_mode=$1; create table t (n text);" >/dev/null
	sync # what was there before the machine's first day is durable
	cat >"$dir/insert" <<-X
		{
			echo "pragma synchronous=$2;"
			for i in {1..20}; do
				n=\$(date +%s%N) # never the same again
				echo "insert into t values ('\$n'); select 'ok ' || '\$n';"
				sleep 0.05
			done
		} | stdbuf -oL sqlite3 "$db"
	X
	node db bash "$dir/insert"
	wait "$pid"
	sleep 0.1 # until what it has said is read
	[ "$(sqlite3 "$db" 'pragma integrity_check')" = ok ] || { echo "the database is corrupt"; exit 1; }
	lost=$(comm -23 <(said) <(sqlite3 "$db" 'select n from t' | sort) | tr '\n' ' ')
	[ -z "$lost" ] || { echo "acknowledged and lost: the rows with the values $lost"; exit 1; }
	echo "$(said | wc -l) acknowledged rows are there"
}
