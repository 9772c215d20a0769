#!/usr/bin/env bash
# Runs the jobs of docs/guides/ci.md from its text, each in a new checkout. Only their budgets and seeds are replaced.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
steps=$work/steps
project=$work/project
secret=Zq81secretValue42
mkdir -p "$steps" "$project"/{known,pins}

awk -v out="$steps" -f "$top/tests/commands/tutorial/steps.awk" "$top/docs/guides/ci.md"
equal 'every block of the guide has a test' "$(sed 's/ (line .*//' "$steps"/*.name | paste -sd,)" \
	'Install,On every change,At night,After a red job,What is safe to upload'
begin=$steps/01.sh change=$steps/02.sh night=$steps/03.sh red=$steps/04.sh collect=$steps/05.sh
sed -i 's/simrun retest/& -runs 4/' "$change"
sed -i 's/-for 1h/-runs 12 -faults crash/; s/date +%s/echo 1/; s/nproc/echo 1/' "$night"
sed -i 's/-for 5m/-runs 2/' "$red"

# The node sends its mail again after any restart. The test prints a secret, which must not be uploaded.
echo "API_TOKEN=$secret" >"$project/.env"
cat >"$project/test.sh" <<'END'
#!/bin/sh
. ./.env
mails=$(SIMRUN_NODE=mailer sh -c 'echo mail; exec sleep 5' | wc -l)
echo "sent with $API_TOKEN"
[ "$mails" = 1 ] || simrun fail 'a mail is sent twice'
END
chmod +x "$project/test.sh"

checkout() { # NAME
	cp -r "$project" "$work/$1" && cd "$work/$1" && mkdir -p known simrun-upload .simrun || exit 1
}

first_night() {
	checkout first
	rm -r known simrun-upload .simrun
	exits 0 'a job begins' bash -e "$begin"
	answers 1 'the hunt finds the bug' 'a mail is sent twice' bash -e "$night"
	silent_text 'its log lacks the secret' "$secret"
	exits 0 'the results are collected' bash "$collect"
	says 'the uploaded report is masked' 'sent with \*+' simrun-upload/hunt.xml
	empty 'another user can upload' "$(find simrun-upload simrun-upload/*.tar.zst ! -perm -o=r 2>&1)"
	says 'the page is uploaded' 'a mail is sent twice' simrun-upload/hunt.html
	empty 'neither the upload nor the corpus has the secret' "$(grep -rlF "$secret" simrun-upload .simrun/corpus 2>&1)"
}

second_night() {
	local archives=("$work"/first/simrun-upload/*.tar.zst)
	cp "$work"/first/simrun-upload/*.pin.json "$project/known"
	checkout second
	answers 1 'the archive replays' '^the same run as recorded' simrun replay "${archives[0]}"
	says 'the archive is public' 'lacks.*\.env'
	cp -r "$work/first/.simrun/corpus" .simrun
	answers 0 'the uploaded pin makes the find known' 'known, in [1-9]' bash -e "$night"
	says 'the hunt continues from the corpus' ' [1-9][0-9]* records? read'
}

changes() {
	mv "$project"/known/* "$project/pins"
	checkout unfixed
	answers 1 'the pin fails without the fix' '^FAIL pins/' bash -e "$change"
	sed -i 's/| wc/| uniq &/' "$project/test.sh"
	checkout fixed
	answers 0 'the pin passes with the fix' '^PASS pins/' bash -e "$change"
	exits 0 'a job without a failure is collected' bash "$collect"
	equal 'it uploads its report' "$(ls simrun-upload)" pins.xml
	exits 1 'a job leaves a failure' simrun false
	exits 0 'the next job begins in that checkout' bash -e "$begin"
	exits 0 'a job that ended before its first run is collected' bash "$collect"
	empty 'it uploads nothing of the last job' "$(ls simrun-upload 2>&1)"
}

# simrun knows the values of db.env only because the run has read it.
secret_in_a_message() {
	checkout message
	mv .env db.env
	# shellcheck disable=SC2016
	exits 1 'a failure quotes a secret' simrun sh -c '. ./db.env; simrun fail "refused $API_TOKEN"' --password=Kx73otherValue
	exits 0 'that failure is collected' bash "$collect"
	says 'its pin names the secret' 'refused .\{SIMRUN_ENV:API_TOKEN' simrun-upload/seed-1.pin.json
	says_text 'the pin keeps its placeholder' 'SIMRUN_ENV:PASSWORD' simrun-upload/seed-1.pin.json
	empty 'the upload lacks the secret' "$(grep -rlF "$secret" simrun-upload{,/seed-1.pin.json} 2>&1)"
}

whole_environment() {
	checkout environment
	exits 1 'a failure has the whole environment' env DEPLOY_HOOK=$secret simrun -env-all false
	answers 125 'its archive is refused' 'cannot have a public archive' bash "$collect"
	equal 'only its pin is uploaded' "$(ls simrun-upload)" seed-1.pin.json
	silent_text 'the pin lacks the variable' "$secret" simrun-upload/seed-1.pin.json
}

# simrun flaky stores its finds beside their tests, so runs in several directories can have one name.
several_directories() {
	checkout several
	mkdir -p lib/queue lib-queue .hidden
	for directory in . lib/queue lib-queue .hidden; do (cd "$directory" && capture simrun sh -c 'exit 1'); done
	mkdir .simrun/damaged
	echo '{' >.simrun/damaged/run.json
	answers 125 'a damaged run fails the collection' '\.simrun/damaged' bash "$collect"
	equal 'the other runs are collected under distinct names' "$(cd simrun-upload && LC_ALL=C && echo *)" \
		"$(echo {hidden-seed-1,lib-queue-seed-1-2,lib-queue-seed-1,seed-1}.{pin.json,tar.zst})"
	answers 1 'the pin of a subdirectory works' '^FAIL ' \
		simrun retest -runs 1 simrun-upload/lib-queue-seed-1.pin.json
	exits 129 'no private archive is collected' simrun pack -all out -private
	local before
	before=$(find . -path '*/.simrun/*/run.json' | wc -l)
	exits 0 'the next job' simrun runs -remove -all
	equal 'removes the same runs' "$before $(find . -path '*/.simrun/*/run.json' | wc -l)" '6 0'
	ln -s .simrun lib/.simrun # a loop, which not even root can read
	capture simrun sh -c 'exit 1'
	answers 125 'an unreadable folder is named' ' lib/\.simrun' simrun pack -all new/upload
	equal 'and the other runs are packed' "$(cd new/upload && echo *)" 'seed-1.pin.json seed-1.tar.zst'
}

# Guests do not get the variable, so the search passes.
red_job() {
	checkout red
	printf '%s\n' 'import os' 'def test_green(): pass' 'def test_red(): assert not os.getenv("BAD_DAY")' >test_day.py
	answers 2 'flaky searches only the failed test, and the job stays red' '^1 test: 1 passed' env BAD_DAY=1 bash -e "$red"
}

first_night
second_night
changes
secret_in_a_message
whole_environment
several_directories
if command -v pytest >/dev/null; then red_job; else skip 'a red job' 'pytest is not installed'; fi
done_testing
