# shellcheck shell=bash disable=SC2016,SC2154
# simrun's own lines have no secret.

shop_url=postgres://app:madeup4Kq84z@db/shop

test_targets() {
	project targets
	cat >t.sh <<-'EOF'
		touch up; (sleep 1; rm up) &
		simrun workload ids -for 2s -within 1s -clients 1 -rate 4 -targets "$URL/old" -targets "$URL" \
			-generate "test -e ${1:-up} && echo \$\$ # $URL"
	EOF
	answers 1 'the target of a shell client' 'postgres://app:\*+@db/shop, the command exited' \
		env URL=$shop_url GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary simrun -faults none -env URL -junit junit sh t.sh
	cat "$out_file" summary junit >all
	silent 'the log, JUnit and the job summary lack its password' madeup all
	capture simrun pin seed-1 a.json
	answers 1 'its pin needs only the variable' 'fails in the same way' env URL=$shop_url simrun retest -runs 1 a.json
	answers 2 "a client's command" 'the command was: false -a \*+$' env DB_PASSWORD=madeup7Lp9Zr simrun -faults none \
		simrun workload ids -setup 1s -generate 'false -a madeup7Lp9Zr'
	answers 0 'a warning' 'app:\*+@db/shop/old was dropped' simrun -faults none -accept untested-target -env URL=$shop_url sh t.sh t.sh
}

test_values() {
	project values
	answers 1 'a sweep keeps an ordinary setting' '^  MAX_KEYS=4096: ' simrun -faults none -seeds 1-8 -junit junit \
		-vary "DSN=$shop_url,${shop_url}2" -vary 'STRIPE_KEY=a madeup1,a madeup2' -vary MAX_KEYS=4096,8192 false
	equal 'it counts values apart that differ only in a secret' "$(grep -c '^  STRIPE_KEY=' "$out_file")" 2
	cat "$out_file" junit >all
	answers 1 'a find names its value' 'fails with DSN=postgres://app:\*+@db/shop2' \
		simrun hunt -j 1 -runs 20 -until-fail -html page -vary "DSN=$shop_url,${shop_url}2" sh -c '[ "${DSN%2}" = "$DSN" ]'
	cat "$out_file" page page.runs/*/report.html >>all
	silent 'no value shows its secret' madeup all
	capture simrun pin "$(sed -n 's/^reproduce: .* replay //p' "$out_file" | tail -n 1)" a.json
	answers 1 'its pin needs only the variable' 'fails in the same way' env DSN=${shop_url}2 simrun retest -runs 1 a.json
	mkdir known && mv a.json known
	set -- simrun hunt -j 1 -runs 4 -shrink 0 -known known -vary "DSN=$shop_url,${shop_url}2" sh -c
	answers 0 '-known does not need it' '^known, in ' "$@" '[ "${DSN%2}" = "$DSN" ]'
	answers 1 'but refuses the usual value' '^failure 1 of 1' "$@" 'exit 1'
}

pasted() { # NAME ARGS...
	exits 1 "$1: fails" simrun "${@:2}"
	silent "$1: without the secret" madeup
	answers 1 "$1: the pasted line repeats it" '^the same run as recorded' sh -c "$(sed -n 's/^reproduce: //p' "$out_file" | head -n 1)"
}

test_reproduce() {
	project reproduce
	pasted 'a URL' false "$shop_url"
	pasted 'a password with a slash' false redis://:k3/madeup+0=@db:7001
	pasted 'an option' -seeds 1-2 false --password madeup1
	pasted 'a variable' -env API_TOKEN=madeup2 sh -c '[ ${#API_TOKEN} != 7 ]'
	echo 'SIMRUN_NODE=db sh -c "echo a >>log; sync log; sleep 99" & sleep 30; [ "$(cat log)" = a ]' >t.sh
	pasted -explore -explore crashes -j 1 sh t.sh "$shop_url"
	answers 1 'a command without a secret stays' "^reproduce: simrun -seed 1 .*-- false 'a b'$" simrun false 'a b'
}

test_pages() {
	local program status=0

	project pages
	for program in true false; do
		exits $((status++)) "a hunt of $program" env DB_PASSWORD=madeup7Lp9Zr GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary \
			simrun hunt -j 1 -runs 1 -shrink 0 -html page -junit junit -env 'API_KEY=a madeup2' \
			$program -a madeup7Lp9Zr -u app:madeup7Lp9Zr "$shop_url" 'a madeup2'
		says 'its title has the other words' "<title>simrun: $program -a [^ ]*\*[^ ]* -u [^ ]*app:\*" page
		cat "$out_file" page junit summary >>all
	done
	cat page.runs/*/report.html >>all
	exits 0 'flaky names a test by its command' simrun flaky -j 1 -runs 2 -html page -junit junit true "$shop_url"
	cat "$out_file" page junit >>all
	says "so has the find's page" '"argv":\["false","-a","\*+","-u","app:\*+"' all
	silent 'no report has a secret of the command' madeup all
	answers 1 'a terminal wraps a line within a passphrase' '^FAIL seed 1 ' \
		env NO_COLOR=1 DB_PASSWORD='madeup1x madeup2y madeup3z madeup4w madeup5v madeup6u' \
		python3 "$top/tests/commands/pages/on_terminal.py" 80 simrun -env DB_PASSWORD sh -c 'simrun fail "refused $DB_PASSWORD"'
	silent 'and shows no word of it' madeup
}

test_rarest() {
	project rarest
	echo '[ "$MODE" != d ] || echo "now falling back to $BILLING and $OTHER"' >t.sh
	answers 0 'rarest output' 'now falling back to \*' env BILLING=madeup-horse-battery OTHER=madeup-staple-42 \
		simrun hunt -fault-counts -j 1 -runs 8 -env BILLING -env OTHER -vary MODE=a,b,c,d -html page sh t.sh
	cat "$out_file" page >all
	silent 'it has no passed secret' madeup all
}
