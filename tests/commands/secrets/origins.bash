# shellcheck shell=bash disable=SC2016,SC2154 # guests expand their variables; those of run.sh
# A public archive takes a file only if its origin is known, and that is enough for a replay in a fresh clone.

commit() { # PATH...
	git init -q && git add -f "$@" &&
		git -c user.name=test -c user.email=test@example.invalid -c commit.gpgSign=false commit -qm sources
}

put() { # FILE TEXT
	mkdir -p "$(dirname "$1")" && printf '%s\n' "$2" >"$1"
}

# Prints the files of the current directory that the archive holds.
held() { # ARCHIVE
	tar -tf "$1" | sed -n "s|^root$PWD/||p" | LC_ALL=C sort | xargs
}

test_origins() {
	local name kept='data/a.txt dist/a.json node_modules/m/data.bin out/a.txt run.sh sub/b.txt tools/bin/python.cfg'
	local unknown=(.dev.vars config/master.key out/b.txt secrets.toml tools/pip.conf ../outside.conf sub/new.txt)
	project origins
	put data/a.txt tracked && put data/a.json '{"a": [1]}' && put sub/b.txt tracked
	put .gitattributes 'crypt.txt filter=git-crypt' && put crypt.txt madeup && put edited.yml x && put hidden.yml x
	commit data .gitattributes crypt.txt edited.yml hidden.yml && (cd sub && commit b.txt)
	git update-index --skip-worktree hidden.yml
	put edited.yml madeup && put hidden.yml madeup
	for name in "${unknown[@]}"; do put "$name" "madeup in $name"; done
	put secrets.toml 'password = "madeup1234"' && put config/master.key madeup5678
	put out/a.txt tracked && put dist/a.json '{ "a" : [ 1 ] }' && put node_modules/m/data.bin installed
	put tools/pyvenv.cfg '' && put tools/bin/python.cfg installed
	put local.sh 'export API_TOKEN=madeup9012'
	put run.sh 'cat "$@" >/dev/null; cat secrets.toml config/master.key; . ./local.sh; echo "$API_TOKEN"; exit 1'
	# shellcheck disable=SC2086 # several files
	exits 1 'a run that reads files of every origin' simrun sh run.sh $kept "${unknown[@]}" crypt.txt edited.yml hidden.yml
	answers 0 'pack -public names the option that keeps one' '-include PATH keeps' simrun pack -public -o ../o.tar.zst seed-1
	equal 'it takes tracked and installed files, code, and copies' "$(held ../o.tar.zst)" "$kept"
	for name in "${unknown[@]}"; do says "it names $name" "^left out: /.*/${name#../} .not tracked"; done
	equal 'it names tracked files that Git may not have' "$(grep -cE '(crypt.txt|edited.yml|hidden.yml) .it may differ' "$out_file")" 3
	says 'and untracked code with a secret' 'local.sh .it has the value of API_TOKEN'
	clean 'the archive has no secret, also in the output' "$(zstd -dc ../o.tar.zst | grep -ao '.\{0,30\}madeup.')"

	answers 0 '-include names the variable of a value that the run masked' 'local.sh .*API_TOKEN' \
		simrun pack -public -include local.sh -o ../o.tar.zst seed-1
	equal 'and does not keep its file' "$(held ../o.tar.zst)" "$kept"
	capture simrun pack -public -include out -include "$PWD/edited.yml" -include local.sh -env API_TOKEN -o ../o.tar.zst seed-1
	equal '-include keeps files and directories' "$(held ../o.tar.zst | grep -oE 'edited.yml|local.sh|out/b.txt|secrets' | xargs)" \
		'edited.yml local.sh out/b.txt'
	answers 125 '-include of nothing' 'include nothing: no such file' simrun pack -public -include nothing seed-1
	answers 129 '-include without -public' 'needs -public' simrun pack -include out seed-1

	if have 'defaults of packages' dpkg-query; then
		capture simrun -keep -seed 2 cat /etc/debian_version
		answers 0 'a file of /etc is taken if it is as dpkg installed it' '^ */etc/debian_version' simrun pack -public seed-2
	fi

	put data/a.txt changed && commit data
	answers 0 'a file that has changed since the run is not the tracked one' 'left out: .*data/a.txt' \
		simrun pack -public -o ../o.tar.zst seed-1
	answers 0 'without git, pack says why' 'do not count as tracked: cannot run git' \
		env PATH=/nonexistent "$simrun" pack -public -o ../o.tar.zst seed-1
	equal 'and nothing counts as tracked' "$(held ../o.tar.zst)" 'node_modules/m/data.bin run.sh tools/bin/python.cfg'
}

# Records a failure in the current project, removes that, and replays the public archive in a clone.
replays_in_clone() { # NAME COMMAND...
	local name=$1 hash directory=$PWD
	answers 1 "$name: the test fails" 'limit is 3' simrun "${@:2}"
	hash=$(last_hash)
	capture simrun pack -public -o "../$name.tar.zst" seed-1
	silent "$name: no input is left out, apart from settings in /etc" '^left out: /([^e]|e[^t])'
	cd .. && git clone -q "$directory" "$name-clone" && rm -rf "$directory" && cd "$name-clone" || exit 1
	answers 1 "$name: the public archive replays in a fresh clone" "$hash" simrun replay "../$name.tar.zst"
	says "$name: with the same failure" 'limit is 3'
}

test_python() {
	have python python3 || return
	project python
	put shop/limits.json '{"limit": 3}'
	put shop/__init__.py 'import json, os; limit = json.load(open(os.path.dirname(__file__) + "/limits.json"))["limit"]'
	put main.py 'import library, shop; raise SystemExit(f"{library.word} is {shop.limit}")'
	commit shop main.py
	python3 -m venv --without-pip .venv
	put "$(echo .venv/lib/*/site-packages)/library.py" 'word = "limit"'
	env -u PYTHONDONTWRITEBYTECODE .venv/bin/python main.py 2>/dev/null
	replays_in_clone python .venv/bin/python main.py

	put local_settings.py 'DB_PASSWORD = "madeup1234"'
	python3 -m py_compile local_settings.py
	capture simrun python3 -c 'import local_settings; exit(1)'
	answers 0 'the bytecode of untracked settings is left out' 'local_settings.*pyc .it has the value of DB_PASSWORD' \
		simrun pack -public -o ../settings.tar.zst seed-1
}

test_go() {
	have go go || return
	project go
	put go.mod $'module shop\ngo 1.27'
	put testdata/limit 3
	put shop_test.go 'package shop
import ("os"; "testing")
func TestLimit(t *testing.T) { limit, _ := os.ReadFile("testdata/limit"); t.Fatalf("limit is %s", limit) }'
	commit .
	go test -vet=off -c -o shop.test
	replays_in_clone go ./shop.test
}

test_java() {
	have java javac java || return
	project java
	put src/main/resources/shop.properties limit=3
	put src/main/java/Shop.java 'public class Shop { public static void main(String[] words) throws Exception {
		var settings = new java.util.Properties();
		settings.load(Shop.class.getResourceAsStream("/shop.properties"));
		throw new AssertionError("limit is " + settings.get("limit")); } }'
	commit src
	javac -d target/classes src/main/java/Shop.java && cp src/main/resources/* target/classes/
	replays_in_clone java java -cp target/classes Shop
}

test_typescript() {
	have typescript npm node || return
	project typescript
	put package.json '{"private": true}'
	put src/limits.json '{"limit":3}'
	put src/main.ts 'import limits from "./limits.json"; const password = "example123"; throw new Error(`limit is ${limits.limit}`);'
	commit .
	exits 0 'typescript: it is installed' npm install --no-save --no-audit --no-fund typescript@7.1.2
	node_modules/.bin/tsc --outDir dist --resolveJsonModule --rootDir src --module commonjs --sourceMap --skipLibCheck src/main.ts
	replays_in_clone typescript node --enable-source-maps dist/main.js
}
