# shellcheck shell=bash
# Sourced by examples of nats: a client that speaks its text protocol through bash's /dev/tcp.

# request SERVER SUBJECT PAYLOAD: the answer's payload; fails when there is none within a second. Server N is at port 14220 + N.
request() {
	local line size verb
	local inbox=_INBOX.$SRANDOM # a late answer to an earlier request must not arrive here
	exec 3<>"/dev/tcp/127.0.0.1/$((14220 + $1))" || return 1
	printf 'CONNECT {"verbose":false}\r\nSUB %s 1\r\nPUB %s %s %d\r\n%s\r\n' "$inbox" "$2" "$inbox" "${#3}" "$3" >&3
	while IFS= read -r -t 1 line <&3; do
		line=${line%$'\r'}
		verb=${line%% *}
		case $verb in
		MSG)
			size=${line##* }
			IFS= read -r -t 1 -N "$size" line <&3
			exec 3>&-
			printf '%s\n' "$line"
			return 0
			;;
		PING) printf 'PONG\r\n' >&3 ;;
		esac
	done
	exec 3>&-
	return 1
} 2>/dev/null

# ask REGEX SUBJECT PAYLOAD: any of $servers, until an answer matches: $answer.
ask() {
	local n
	while :; do
		for n in $servers; do
			if answer=$(request $n "$2" "$3") && [[ $answer =~ $1 ]]; then
				return
			fi
		done
		sleep 0.2
	done
}
