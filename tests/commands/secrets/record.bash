# shellcheck shell=bash disable=SC2154,SC2016
# What a run masked stays masked, whatever happens to the variables and files from which it learnt the values.

# Prints the places at which the files have a secret. Archives are unpacked.
leaks_in() { zstd -dcf "$@" 2>&1 | grep -aoE '.{0,30}(madeup|secrets\.json|zstd:).'; }

test_record() {
	local run=.simrun/seed-1 old=.simrun/old command
	project record
	(umask 077 && echo 'token: Fk29madeup2xQ' >../record.token)
	echo 'echo "no login with $1 or $(cut -c 8- ../record.token)"; exit 1' >t.sh
	exits 1 'a run with secrets of a variable and a file' \
		env API_KEY=Zq81madeup1 UNUSED_TOKEN=Lp40madeup3 simrun sh t.sh Zq81madeup1
	equal 'its record is private' "$(stat -c %a $run $run/secrets.json | xargs)" '700 600'
	equal 'and has only what the directory holds' "$(jq -r 'map(.value) | sort | join(" ")' $run/secrets.json)" \
		'Fk29madeup2xQ Zq81madeup1'
	answers 0 'pack -all does not need the variable' '^ci/upload/seed-1.tar.zst .* API_KEY' simrun pack -all ci/upload
	equal 'and prints one line for the run, and a total' "$(wc -l <"$out_file")" 2
	exits 0 'nor does a plain archive' simrun pack -o ci/upload/plain.tar.zst seed-1
	capture simrun pack -private -o private.tar.zst seed-1
	equal 'a private archive lacks the record' "$(tar -tf private.tar.zst | grep -cE '^run/(run|secrets).json')" 1
	cp -a $run $old && rm $old/secrets.json
	exits 125 'an older private run is not packed' simrun pack old
	exits 0 'except with -private' simrun pack -private old

	rm ../record.token
	exits 0 'a pin needs neither the variable nor the file' simrun pin seed-1 ci/upload/later.json
	exits 0 'nor does a page' simrun export -html -o ci/upload/page.html seed-1
	answers 0 'nor the list of runs' 'no login with \*+ or \*+' simrun runs
	clean 'none has a secret or the record' "$(leaks_in ci/upload/* "$out_file")"
	says 'the pin names the variable' 'SIMRUN_ENV:API_KEY' ci/upload/seed-1.pin.json
	answers 1 'a run that is derived from it' 'no login with \*' simrun shrink -q seed-1
	says 'has a record of its own' Zq81madeup1 $run.shrunk/secrets.json

	exits 125 'an older private run is not pinned' simrun pin old old.json
	for command in shrink why retest; do
		exits 125 "$command derives nothing from it" simrun "$command" old
	done
	exits 125 'nor from a private archive whose secrets are unknown' simrun shrink private.tar.zst
	exits 1 'with its variable, that is shrunk' env API_KEY=Zq81madeup1 simrun shrink -q private.tar.zst
	says 'and the result has a record' Zq81madeup1 private.tar.zst.shrunk/secrets.json
	cp $old/report.html page.html
	capture simrun replay -messages old
	exits 0 'a replay keeps the stars of its page' cmp page.html $old/report.html
	answers 0 'it is listed' '^old ' simrun runs old
	silent 'but not described' 'no login|madeup'
	exits 125 'also if only some of its secrets are known' env API_KEY=Zq81madeup1 simrun pin old old.json
	exits 0 'with all of them it is pinned' env API_KEY=Zq81madeup1 TOKEN=Fk29madeup2xQ simrun pin old old.json
	silent 'and the pin lacks them' madeup old.json
	echo '[{"value": "Zq81madeup1"' >$run/secrets.json
	exits 125 'a damaged record is refused' simrun pin seed-1 damaged.json

	echo 'seq 100000; echo Zq81madeup1; seq 100000; exit 1' >t.sh
	exits 1 'a run whose page does not show its secret' env API_KEY=Zq81madeup1 simrun -q sh t.sh
	capture simrun pack -private -o hidden.tar.zst seed-1
	exits 125 'its private archive needs the variable too' simrun shrink hidden.tar.zst
}

test_pieces() {
	local header=eyJhbGciOiJIUzI1NiJ9 record=.simrun/seed-1/secrets.json
	project pieces
	local -x PROD_TOKEN=$header.eyJzdWIiOiJwcm9kIn0.Zq81madeup1 API_KEY=Lp40madeup2abcdXw7unseen DB_PASSWORD=Fk29madeup3
	echo "h=$header; echo \$h.dGVzdA.c2ln; echo $(printf %s $DB_PASSWORD | base64)" >t.sh
	echo 'echo Lp40madeup2abcd...; exit 1' >>t.sh
	exits 1 'a run prints texts that begin like secrets' simrun sh t.sh
	equal 'the record has only the pieces, and the value that is encoded' \
		"$(jq -r 'map(.value) | sort | join(" ")' $record)" "Fk29madeup3 Lp40madeup2abcd $header"
	unset PROD_TOKEN API_KEY DB_PASSWORD
	exits 0 'it is packed without the variables' simrun pack -o a.tar.zst seed-1
	exits 0 'and pinned' simrun pin seed-1 a.json
	clean 'and the pieces stay masked' "$(leaks_in a.tar.zst a.json)"
}

# Each line of a private file that looks like a line of a key is a value.
test_many() {
	local script='tail -n 1 hashes; echo "refused $(cut -c 8- token)"; exit 1'
	project many
	awk 'BEGIN { for (i = 0; i < 100000; i++) printf "%x%06dmadeup%011d\n", i % 16, i, i }' >hashes
	echo 'token: Zq8xV3madeup1RtY' >token
	chmod 600 hashes token
	answers 1 'a token is masked after 100,000 other values' 'refused \*{16}' \
		simrun -junit report.xml -json report.json sh -c "$script"
	clean 'no report has it, or the last of those' "$(leaks_in report.xml report.json "$out_file")"
	awk 'BEGIN { for (i = 0; i < 20000; i++) printf "%06dmadeup%01000d\n", i, i }' >hashes
	answers 125 'a run ends if there is no room for its secrets' 'the secrets to mask exceed 16 MiB at hashes' \
		prlimit --as=$((1 << 30)) simrun -junit report.xml sh -c "$script"
	clean 'and reports none' "$(leaks_in report.xml "$out_file")"
}

test_large() {
	local layout
	for layout in '\n' ''; do
		project "large${#layout}"
		# The token lies across the end of the first MiB, where a piece of the file ends.
		{ awk -v end="$layout" 'BEGIN { for (i = 0; i < 65535; i++) printf "%-" (16 - length(end)) "s%s", "\"h" i "\",", end }'
			echo '{"api_token": "Zq8xV3madeup1RtY"}'; seq 30000; } >settings.json
		chmod 600 settings.json
		answers 1 'a run prints the token of a large private file' 'refused \*{16}' \
			simrun -junit report.xml sh -c 'echo "refused $(grep -o "Zq[^\"]*" settings.json)"; exit 1'
		rm .simrun/seed-1/secrets.json
		exits 0 'which is learnt again without the record' simrun pack -all upload
		clean 'no report has it' "$(leaks_in report.xml upload/*)"
	done
}

test_unmasked() {
	project unmasked
	touch trace.jsonl
	exits 0 'a trace and captures' simrun -seeds 1-2 -faults none -pcap captures -trace events:trace.jsonl \
		bash -c 'echo >/dev/udp/127.0.0.1/9'
	equal 'only their owner can read them' \
		"$(stat -c %a trace.jsonl captures/seed-1 captures/seed-1/*.pcap | xargs)" '600 700 600'
}

test_configuration() {
	project configuration
	mkdir -p image/bin && cp /bin/true image/bin && tar -C image -cf layer.tar .
	jq -n --arg id "sha256:$(sha256sum <layer.tar | cut -c 1-64)" \
		'{architecture: "amd64", os: "linux", config: {Cmd: ["/bin/true"]}, rootfs: {type: "layers", diff_ids: [$id]}}' >config
	local config
	config=$(sha256sum <config | cut -c 1-64).json
	mv config "$config"
	jq -n --arg config "$config" '[{Config: $config, RepoTags: ["app:1"], Layers: ["layer.tar"]}]' >manifest.json
	tar -cf images.tar manifest.json "$config" layer.tar
	jq -n '{name: "shop", services: {db: {image: "app:1", environment: {POSTGRES_PASSWORD: "Zq81madeup2",
		URL: "pg://app:Zq81madeup2@db", API_TOKEN: "Lp40madeup3", ADMIN_PASSWORD: "postgres"}}}}' >compose.json
	answers 0 'init -compose names what no variable has' 'secret API_TOKEN from a variable' \
		env SHOP_PASSWORD=Zq81madeup2 simrun init -compose compose.json -images images.tar
	equal 'it writes the variables that have the values' \
		"$(grep -v '^ *//' simrun.json | jq -r '.nodes[0].env | [.POSTGRES_PASSWORD, .URL, .API_TOKEN, .ADMIN_PASSWORD] | join(" ")')" \
		'${SIMRUN_ENV:SHOP_PASSWORD} pg://app:${SIMRUN_ENV:SHOP_PASSWORD}@db ${SIMRUN_ENV:API_TOKEN} postgres'
	equal 'so the file need not be private' "$(stat -c %a simrun.json)" 644
	jq -n '{workload: [{name: "w", cmd: ["sh", "-c", "[ \"$A\" = \"x$B\" ]"], env: {A: "x${SIMRUN_ENV:WORD}", B: "a\"b\\c"}}]}' >own.json
	answers 129 'a run names a missing variable' 'own.json: .*\<WORD\>' simrun -faults none -c own.json
	exits 0 'and inserts any value' env 'WORD=a"b\c' simrun -faults none -c own.json
	exits 1 'a wrong one fails' env WORD=other simrun -faults none -c own.json
	printf '%s\n' WORD=earlier "export WORD='a\"b\\c'" '# WORD=later' >.env
	exits 0 '.env supplies a variable that does not look like a secret' simrun -faults none -c own.json
}
