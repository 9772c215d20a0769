# shellcheck shell=bash disable=SC2016,SC2154
# With default options, no secret reaches what simrun prints or publishes, and masking damages no report.

# The test quotes secrets of four origins. simrun knows three of them only because the run reads their files.
leaky_project() { # NAME
	project "$1"
	echo 'DB_PASSWORD=madeup1Kq84z' >.env
	(umask 077 && echo 'password: madeup-correct-horse' >vault.yaml)
	echo 'SMTP_TOKEN=madeup3Rt5' >mail.env
	echo 'API_SECRET = "madeup4Zx71"' >settings.py
	cat >t.sh <<-'EOF'
		. ./.env; . ./mail.env
		simrun fail "refused $DB_PASSWORD $(cut -d ' ' -f 2 vault.yaml) $SMTP_TOKEN $(cut -d '"' -f 2 settings.py | tee /dev/stderr)"
	EOF
}

# Passes if each PATH has some text, and none of it matches the basic regular expression PATTERN.
no_match_in() { # NAME PATTERN PATH...
	local path
	empty "$1" "$(
		for path in "${@:3}"; do grep -rqsa . "$path" || echo "$path is empty or missing"; done
		grep -rao ".\{0,30\}$2" "${@:3}" 2>&1
	)"
}

no_secret_in() { no_match_in "$1" madeup. "${@:2}"; } # NAME PATH...

well_formed() { # NAME JSON XML
	clean "$1" "$(jq empty "$2" 2>&1 && python3 -c 'import sys, xml.dom.minidom as m; m.parse(sys.argv[1])' "$3" 2>&1)"
}

test_reports() {
	local masked='refused \*{12} \*{20} \*{10} \*{11}' name words

	leaky_project reports
	for name in run sweep hunt flaky; do
		words=("$name" -j 1 -runs 2)
		[ "$name" != run ] || words=()
		[ "$name" != sweep ] || words=(-seeds 1-2 -j 2)
		mkdir "$name"
		GITHUB_STEP_SUMMARY=$name/summary capture simrun "${words[@]}" -json "$name/json" -junit "$name/xml" \
			-html "$name/html" sh t.sh
		cp "$out_file" "$name/log"
		says "$name: the log has the masked message" 'refused \*{12}'
		no_secret_in "$name: no report has a secret" "$name"
		well_formed "$name: the reports are well-formed" "$name/json" "$name/xml"
	done
	says 'the run directory has the plain text' 'refused madeup1Kq84z' .simrun/seed-1/result.json
	answers 1 'a replay' "$masked" simrun replay -v seed-1
	no_secret_in 'it shows no secret' "$out_file"
	answers 1 'a retest' "$masked" simrun retest -runs 1 seed-1
	no_secret_in 'it shows no secret' "$out_file"
	echo 'password: another' >vault.yaml
	answers 0 'the list of runs, after a password has changed' 'refused \*{12} \*' simrun runs
	no_secret_in 'it shows no secret' "$out_file"
	simrun export -html -o page seed-1 >/dev/null && simrun export -perfetto -o - seed-1 >trace
	says 'an exported page' "$masked" page
	json_has 'an exported trace is valid' '.traceEvents | length > 0' trace
	no_secret_in 'neither has a secret' page trace
	answers 0 'pin names the values of files' 'retest takes PASSWORD' simrun pin seed-1 a.json
	silent 'and leaves them out' madeup a.json
}

# Each secret is also a piece of the syntax, or ends within an escape sequence.
test_syntax() {
	project syntax
	capture env A_TOKEN='testsuite name=' B_TOKEN='","verdict":"' C_TOKEN=nmadeup1x D_TOKEN='amp;madeup2' E_TOKEN=addEventListener \
		F_TOKEN="madeup3\"<é\\" simrun -env F_TOKEN -json json -junit xml -html html \
		sh -c 'printf "a\nmadeup1x &madeup2 %s\n" "$F_TOKEN"; simrun fail "$(printf "a\nmadeup1x &madeup2 %s é" "$F_TOKEN")"'
	well_formed 'secrets that look like syntax damage no report' json xml
	cat json xml html html.runs/1/report.html "$out_file" >all
	silent 'a secret with quotes is masked' madeup3 all
	says "a page's script stays" addEventListener html.runs/1/report.html
	equal "a page's data is valid" "$(sed -n '/<script id="data"/,/<\/script>/p' html.runs/1/report.html | sed '1d;$d' | jq -r .verdict)" fail
	capture env PIN_TOKEN=123456789012345 simrun -seed 123456789012345 -json json true
	equal 'a number that is a secret becomes a string' "$(jq -r .seed json)" '*************'
	head -c 2000000 /dev/urandom >noise
	simrun cat noise >copy
	exits 0 'binary output stays as it is' cmp -n 2000000 copy noise
}

test_ordinary() {
	project ordinary
	echo POSTGRES_PASSWORD=postgres >.env
	capture simrun -env DB_PASS=a -env MAX_KEYS=4096 sh -c \
		'echo "a user postgres at postgres://db/postgres, MAX_KEYS=4096"; echo POSTGRES_PASSWORD=postgres DB_PASS=a'
	says_text 'an ordinary value stays in ordinary text' 'a user postgres at postgres://db/postgres, MAX_KEYS=4096'
	says_text 'and is masked after its label' 'POSTGRES_PASSWORD=******** DB_PASS=*'
	(umask 077 && printf '%s\n' '# The token comes from parser.next_token()' 'echo parser.next_token' 'token=parser.next_token' >t.sh)
	answers 0 'a private mode means nothing if the umask gives it to every file' '^parser.next_token$' \
		sh -c 'umask 077; simrun sh t.sh'
}

test_split() {
	project split
	export API_TOKEN=madeup5Hj47sDf9
	answers 0 'a secret that is written byte by byte' '^got \*{15} m$' simrun -env API_TOKEN \
		bash -c 'text="got $API_TOKEN m"; for ((i = 0; i < ${#text}; i++)); do printf %s "${text:i:1}"; done'
	capture simrun -env API_TOKEN sh -c 'yes "$API_TOKEN redis://:madeup6@db" | head -n 20000 | dd bs=4099 iflag=fullblock 2>/dev/null'
	equal 'secrets that cross the ends of buffers' "$(grep -c '^\*\{15\} redis://:\*\{7\}@db$' "$out_file")" 20000
	unset API_TOKEN
	cat >t.sh <<-'EOF'
		for text in "Authorization: Bearer $1" "redis://u:$1@db" "ghp_$1" "eyJ$1.$1"; do
			for ((i = 0; i < ${#text}; i++)); do printf %s "${text:i:1}"; done
			echo
		done
		printf 'DB_PASS='; echo short
	EOF
	simrun -env DB_PASS=short bash -c 'bash t.sh made"up7Hj47sDf9Kq84z"' 2>/dev/null >log
	equal 'secrets that simrun knows by their form or label' "$(head -n 5 log | tr -s '*' | xargs)" \
		'Authorization: Bearer * redis://u:*@db ghp* ey* DB_PASS=*'
	API_TOKEN=madeup5Hj47sDf9 answers 0 'other unfinished lines keep their order' '^program1http://db:802$' \
		simrun sh -c 'printf program; printf 1 >&2; printf http://db:80; echo 2 >&2'
}

# Each secret follows a colour, or a character that the reports escape.
test_escapes() {
	project escapes
	cat >t.sh <<-'EOF'
		v=made$1up8Hj47sDf9Kq84z
		text=$(printf '\033[1;31mghp_%s <ghp_%s\tghp_%s\nBearer %s DB_PASS="%s" DB_PASS=\033[1m%s' $v $v $v $v $DB_PASS $DB_PASS)
		echo "$text"
		simrun fail "$text"
	EOF
	mkdir out
	GITHUB_STEP_SUMMARY=out/summary capture simrun hunt -j 1 -runs 1 -env DB_PASS=madeupx -json out/json -junit out/xml -html out/html sh t.sh
	cp "$out_file" out/log
	simrun pin hunt-1-1 out/pin >/dev/null && simrun pack -o a.tar.zst hunt-1-1 >/dev/null && zstd -qd -o out/tar a.tar.zst
	says 'the pin has the failure' SIMRUN_ENV out/pin
	no_match_in 'no report has a token' madeup8 out
	no_secret_in 'nor an ordinary value after its label' out/{log,summary,json,xml,html,html.runs}
	well_formed 'the reports are well-formed' out/json out/xml
	A_TOKEN='måd"eup9Kq' capture simrun -env A_TOKEN -json json -junit xml -html html \
		bash -c 'printf "%q\n" "$A_TOKEN"; simrun fail "$(printf "\377 %s" "$A_TOKEN")"'
	no_match_in 'a value in text that is not UTF-8, or that a program has quoted' eup9 json xml html html.runs
}

test_constants() {
	project constants
	echo 'API_SECRET = "madeup4Zx71"' >settings.py
	echo 'password: madeup5Kq84z' >config.yaml
	printf '%s\n' '#!/bin/sh' 'TOKEN=madeup6Rt52' 'simrun fail "$TOKEN $(cut -d \" -f 2 settings.py) $(cut -d " " -f 2 config.yaml)"' >t.sh
	chmod +x t.sh
	capture simrun ./t.sh
	simrun pin seed-1 ../a.json >/dev/null && simrun pack -o ../a.tar.zst seed-1 >/dev/null && zstd -qd ../a.tar.zst
	no_secret_in 'the constants of untracked files reach no pin and no archive' ../a.json ../a.tar
	answers 1 'the archive replays beside those files' '^the same run as recorded' simrun replay ../a.tar.zst
	git init -q && git add settings.py config.yaml t.sh
	simrun pin seed-1 ../b.json >/dev/null && simrun pack -o ../b.tar.zst seed-1 >/dev/null
	answers 1 'with tracked files, the pin needs no variable' '^FAIL' simrun retest -runs 1 ../b.json
	rm settings.py config.yaml t.sh
	answers 1 'and the archive has the files' '^the same run as recorded' simrun replay ../b.tar.zst
}

test_shards() {
	leaky_project shards
	for shard in 1 2; do capture simrun -seeds 1-2 -shard $shard/2 -shard-dir journals sh t.sh --password madeup7; done
	no_secret_in 'the journals have no secret' journals
	mkdir merged && rm .env vault.yaml
	answers 1 'merge reports the masked failure' 'refused \*{12}' simrun merge -json merged/json -junit merged/xml -html merged/html journals
	says 'its command to reproduce needs no secret' 'reproduce: simrun replay '
	no_secret_in 'its reports have no secret' merged "$out_file"
}

mcp_is_done() { [ -e server_ended ] || grep -q '"id":2' answers; }

mcp_call() { # TOOL ARGUMENTS
	{
		echo '{"jsonrpc": "2.0", "id": 1, "method": "initialize", "params": {"protocolVersion": "2024-11-05"}}'
		echo "{\"jsonrpc\": \"2.0\", \"id\": 2, \"method\": \"tools/call\", \"params\": {\"name\": \"$1\", \"arguments\": $2}}"
	} >request
	: >answers
	rm -f server_ended
	# The server cancels its calls when its input ends.
	{ cat request && await $$ mcp_is_done; } | { simrun mcp >>answers; : >server_ended; }
	cp answers "$out_file"
	says "$1: the result is masked" '\*{9}'
	no_secret_in "$1: it has no secret" "$out_file"
}

test_mcp() {
	leaky_project mcp
	mcp_call simrun_run '{"command": ["sh", "t.sh"]}'
	mcp_call simrun_read '{"run": "seed-1", "path": "result.json"}'
	mcp_call simrun_read '{"run": "seed-1", "path": "output/driver", "offset": 2}'
	silent 'not even a part of one' deup4
	mcp_call simrun_exec '{"run": "seed-1", "exec": "cat vault.yaml mail.env"}'
}

test_pytest() {
	have 'the pytest plug-in' pytest || return 0
	leaky_project pytest
	printf '%s\n' 'import pytest' '@pytest.mark.simrun(runs=2)' 'def test_login():' \
		'    password = open("vault.yaml").read().split()[1]' '    print(password)' '    raise OSError("refused " + password)' >test_a.py
	PYTHONPATH=$top/sdk/python/src answers 1 'the plug-in shows the failure' 'refused \*{20}' \
		pytest -p simrun.pytest_plugin -p no:cacheprovider --junitxml=xml test_a.py
	clean 'its reports have the masked failure, and no secret' \
		"$(out_file=xml said 'refused \*{20}'; grep -ao '.\{0,30\}madeup.' xml "$out_file")"
}

test_modes() {
	leaky_project modes
	capture simrun -seed 1 sh t.sh
	capture simrun -seed 2 sh -c 'cp vault.yaml copy; exit 1'
	capture simrun -seed 3 -env DB_PASS=short false
	CI_TOKEN=madeup8Yu62 capture simrun -seed 4 false
	equal 'only its owner can enter a run directory with a secret' "$(stat -c %a .simrun/seed-[1-4] .simrun/.inputs-* | xargs)" \
		'700 700 700 755 700'
}

test_plain() {
	project plain
	echo DB_PASSWORD=madeup1Kq84z >.env
	capture simrun sh -c 'echo data >made; exit 1'
	capture simrun pack -o ../clean.tar.zst seed-1
	equal 'an archive of a run without secrets has the files that it wrote' "$(tar -xOf ../clean.tar.zst "run/files$PWD/made")" data
	capture simrun sh -c '. ./.env; echo "$DB_PASSWORD" >made; exit 1' madeup1Kq84z
	capture simrun pack -o ../a.tar.zst seed-1
	zstd -dc ../a.tar.zst >a.tar
	no_secret_in 'another has no secret' a.tar
	answers 1 'it replays with the values of .env' '^the same run as recorded' simrun replay ../a.tar.zst
	rm .env
	answers 3 'without them, replay says what it needs' 'lacks .DB_PASSWORD' simrun replay ../a.tar.zst
	answers 129 '-private excludes -public' 'exclude each other' simrun pack -private -public seed-1
}

# A stand-in for Compose prints the resolved project, and one for simrun the health checks that the script executes.
test_init() {
	project init
	printf '%s\n' "export REDIS_PASSWORD='madeup1 &\$x'" 'URL=pg://app:madeup2@db # a comment' >.env
	touch compose.yaml && mkdir bin
	jq -n '{name: "p", services: ({a: ["CMD", "cli", "madeup1 &$$x"], b: ["CMD-SHELL", "ping pg://app:madeup2@db madeup3Tt"],
		c: ["CMD", "cli", "--password=madeup4"]} | map_values({image: "i", healthcheck: {test: .}}))}' >resolved
	printf '#!/bin/sh\n[ "$2" = version ] || cat resolved\n' >bin/docker && chmod +x bin/docker
	answers 0 'init names the exported variable' 'env API_TOKEN ./test.sh' env PATH="$PWD/bin:$PATH" API_TOKEN=madeup3Tt simrun init
	no_secret_in 'its script has no secret' test.sh
	says 'it leaves out a check whose secret is in the Compose file' 'health check of c is left out' test.sh
	printf '#!/bin/sh\necho "$*"\n' >bin/simrun && printf '#!/bin/sh\n' >bin/sleep && chmod +x bin/*
	equal 'the other checks get their values' "$(PATH=$PWD/bin:$PATH API_TOKEN=madeup3Tt bash test.sh | head -n 2)" \
		$'exec a -- cli madeup1 &$x\nexec b -- /bin/sh -c ping pg://app:madeup2@db madeup3Tt'
}

test_compose() {
	local compose=${COMPOSE:-docker-compose} line

	have "Compose's errors" "$compose" || return 0
	project compose
	mkdir bin && ln -s "$(command -v "$compose")" bin/docker-compose
	echo 'services: {a: {image: i, env_file: [db.env]}}' >compose.yaml
	for line in '.env DB_PASSWORD="madeup1' "db.env PASSWORD='madeup" 'db.env DB$PASSWORD=madeup'; do
		truncate -s 0 .env db.env
		echo "${line#* }" >"${line%% *}"
		PATH=$PWD/bin:$PATH capture simrun -compose compose.yaml true
		says "$line: the error names the line" 'env: line [0-9]'
		silent "$line: and does not quote it" madeup
	done
}
