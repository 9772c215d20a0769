#!/usr/bin/env bash
# The page of a command: where it is written, its links, and the files that it replaces.
set -u
# shellcheck source=tests/commands/pages/runs.bash
. "$(dirname "$0")/runs.bash"
out_file=$work/out
hunt+=(-shrink 0)

# The number of links to other files, and of those among them that are relative and lead to a page.
links() { # PAGE
	local link all=0 good=0
	while read -r link; do
		all=$((all + 1))
		grep -qs '</html>' "$(dirname "$1")/$(printf %b "${link//%/\\x}")" && good=$((good + 1))
	done < <(grep -o 'href="[^"#]\+' "$1" | cut -c7-)
	echo "$all $good"
}
printed_page() { sed -n 's/^report: //p' "$out_file"; }
hashes() { jq -r .determinism_hash "$work/json"; }

# ---- without -html ----
exits 0 'a hunt that passes' "${hunt[@]}" sh shop.sh 0
equal 'its page has a fixed place' "$(printed_page)" .simrun/passed.html
GITHUB_STEP_SUMMARY=$work/step exits 1 'a hunt with two finds' "${hunt[@]}" -junit "$work/xml" \
	-env API_KEY=madeup1 -env=DB=pg://u:madeup2@h sh shop.sh 2 --password madeup3
first=$(printed_page)
equal 'its page is in the directory of the first' "$first" "$(sed -n 's/^reproduce: .* //p' "$out_file" | head -n 1)/summary.html"
equal 'its last line is the verdict' "$(tail -n 1 "$out_file" | cut -d '(' -f 1)" 'FAIL  2 distinct failures in 2 runs '
equal 'the page links to both' "$(links "$first")" '2 2'
says 'it has the command' 'simrun hunt .*API_KEY=\*+.* shop.sh 2' "$first"
silent 'without its secrets' madeup "$first"
says "its title is the guest's command" '<title>simrun: sh shop.sh 2 ' "$first"
says 'JUnit has both finds of the one run' '>TestOrders: an order is lost .*;TestStock: the stock is negative ' "$work/xml"
untested=$(sed -n '/<h3>Not tested/,/<.ul>/s/^<li>//p' "$first")
equal 'JUnit has the same untested things' "$(sed 's/&#10;/\n/g' "$work/xml" | sed -n 's/.*not tested: //p')" "$untested"
equal 'and so has the job summary' "$(sed -n 's/^not tested: //p' "$work/step")" "$untested"
says 'which counts the finds' '^### simrun: sh, FAIL  2 distinct failures in 2 runs ' "$work/step"
exits 1 'a second hunt' "${hunt[@]}" sh shop.sh 1
second=$(printed_page)
equal 'each has its own page' "$(links "$first") $(links "$second")" '2 2 1 1'
capture simrun pack -o "$work/find.tar.zst" "${second%/*}"
equal 'an archive has only the page of its run' "$(tar -tf "$work/find.tar.zst" | grep '^run/.*html$')" run/report.html
mkdir "$work/pins"
capture simrun pin "${second%/*}" "$work/pins/orders.json"
exits 1 'a known find and a new one' "${hunt[@]}" -known "$work/pins" sh shop.sh 2
equal 'the page tells them apart' "$(grep -o 'class="badge">[a-z]*' "$(printed_page)" | cut -d'>' -f2 | xargs)" 'new known'

"${hunt[@]}" -runs 100000000 -json "$work/json" sh shop.sh 1 >"$out_file" 2>&1 &
await $! grep -qs '"verdict":"fail"' "$work/json"
kill $!
wait $! 2>/dev/null
says 'an interrupted hunt has a page' '<b>interrupted after 1 failure in ' "$(printed_page)"

exits 2 'a suite' simrun flaky -j 1 -runs 3 sh -c 'exit 1'
equal 'it has the count, its page and the verdict' "$(tail -n 3 "$out_file" | cut -d ' ' -f 1 | xargs)" '1 report: INCONCLUSIVE'
equal 'its page links to its find' "$(links "$(printed_page)")" '1 1'
silent 'and has no plot of 0 runs' '<b>0</b> runs' "$(printed_page)"

# ---- with -html ----
answers 0 'a suite without a find names its page' '^report: .*/suite.html$' simrun flaky -j 1 -runs 2 -html "$work/suite.html" true
mkdir reports
page='reports/a:b #?%"é.html'
exits 1 '-html in a folder' "${hunt[@]}" -json "$work/json" -html "$page" sh shop.sh 3
equal 'its path is printed' "$(printed_page)" "$page"
before=$(hashes)
exits 1 'the same again' "${hunt[@]}" -json "$work/json" -html "$page" sh shop.sh 3
equal 'guests see neither the page nor its folder' "$(hashes)" "$before"
rm -r .simrun
mv reports "$work/moved"
equal 'the links work after a move' "$(links "$work/moved/${page#*/}")" '3 3'

fails=(simrun -q -html r.html false)
capture "${fails[@]}"
mkdir mine && echo precious | tee mine/report.html >r.html.runs/1/notes
ln -sf ../../mine/report.html r.html.runs/1/report.html
ln -s ../mine r.html.runs/2
exits 1 "the user's files and links in the folder" "${fails[@]}"
equal 'they stay' "$(links r.html) $(cat mine/report.html r.html.runs/1/notes | xargs)" '1 1 precious precious'
rm r.html.runs/2 r.html.runs/1/notes
succeeds 'a later pass' simrun -html r.html true
equal 'it removes the folder' "$(echo r.html*)" r.html
mkdir mine/1 && mv mine/report.html mine/1
for how in 'cp -r' 'ln -s'; do
	$how mine r.html.runs
	answers 1 "a folder from $how" 'warning: .*r.html.runs: simrun did not make it' "${fails[@]}"
	equal "a folder from $how stays, and gets no link" "$(links r.html) $(cat r.html.runs/*/*)" '0 0 precious'
	rm -r r.html.runs
done
simrun -q -html /dev/fd/3 false 3>&1 >/dev/null | cat >piped.html
equal 'a pipe gets a page without links' "$(tail -n 1 piped.html) $(links piped.html)" '</html> 0 0'
simrun -seeds 1-2 -html /dev/stdout false >stdout.html
equal 'the closing text does not overwrite a page on standard output' "$(sed -n '1p;$p' stdout.html | xargs)" '<!doctype html> </html>'

mkdir masked
# shellcheck disable=SC2016 # the guest expands it
capture simrun -seed 1 -env API_KEY=madeup4x9q -html masked/r.html sh -c 'echo "got $API_KEY"; exit 1'
says "a copy has the guest's output" 'got \*{10}' masked/r.html.runs/1/report.html
clean 'the page and the copies lack its secret' "$(grep -rl madeup masked{,/r.html.runs} 2>&1)"
done_testing
