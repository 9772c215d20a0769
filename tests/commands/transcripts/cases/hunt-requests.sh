# shellcheck shell=bash
# What a pass says about a service's requests and outages, in the terminal and on its page.
# shellcheck disable=SC2016,SC2154 # the guest expands its variables; command.sh sets $top
"${CC:-gcc}" -O1 -o till "$top/tests/search/messages/till.c"
script test.sh <<'END'
SIMRUN_NODE=db ./till &
sleep 0.1
simrun setup-complete
eval "$1"
END
hunt=(simrun hunt -j 1 -dependency db)
mask '/^(limits|explored|write requests|note: not tested)|^  (POST|GET) |was (never )?down|survived|dependencies/!d'
piped "${hunt[@]}" -fault-counts -runs 1 ./test.sh './till 999; ./till 999 "GET /charged"'
piped grep -o 'disk faults, [^<]*' .simrun/passed.html
piped "${hunt[@]}" -runs 1 ./test.sh 'for p in a b c d e f g h i j k l m n o p q r s t u v w x y z; do ./till 9 "POST /path$p"; done'
piped "${hunt[@]}" -runs 2 -faults none -fault crash:node=db,at=1s,downtime=7s ./test.sh 'sleep 2; ./till 99'
piped grep -o 'survived: [^<]*' .simrun/passed.html

# A pause counts only until simrun quiet ends it.
mask 's/up to 4\.[0-9]s/up to 4.Ns/'
piped "${hunt[@]}" -runs 2 -faults none -fault pause:node=db,at=1s,for=1h ./test.sh \
	'sleep 2; ./till 1; simrun quiet 1m; ./till 9'

# The tour has a long outage, and skips the power loss of a dependency that never syncs. No seed changes that.
mask '/^(limits|explored):/d'
piped "${hunt[@]}" -runs 4 ./test.sh './till 999; simrun quiet 1h; ./till 9 "GET /charged"'
