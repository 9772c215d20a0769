#!/usr/bin/env bash
# Antithesis test templates (docs/reference/sdk.md).
# shellcheck disable=SC2016
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
here=$top/tests/network/templates

command_file() { # PATH SCRIPT
	mkdir -p "${1%/*}"
	printf '#!/bin/sh\n%s\n' "$2" >"$1"
	chmod +x "$1"
}

# Complains unless simrun ends with STATUS and prints a line that matches.
ends() { # STATUS REGEX ARGUMENTS...
	local expected=$1 pattern=$2 status
	shift 2
	simrun "$@" >../out 2>&1
	status=$?
	{ [ $status = "$expected" ] && grep -qE -e "$pattern" ../out; } || { echo "status $status of $*"; tail -n 30 ../out; }
}

# A static program keeps the many starts cheap.
echo 'int usleep(unsigned); int main(void) { return usleep(700000); }' | cc -static -xc -o nap - || exit 1
mkdir -p v1/main v1/other
for name in first_{a,b} parallel_driver_{a,b} serial_driver_a singleton_driver_a anytime_a eventually_a finally_a; do
	ln -s ../../nap "v1/main/$name"
done
ln -s ../../nap v1/other/parallel_driver_other
for name in main/helper_a main/README main/helper_lib/anytime_a helper_dir/anytime_a; do
	command_file "v1/$name" 'exit 1'
done
cat >simrun.json <<'END'
{"nodes": [{"name": "db", "cmd": ["sleep", "1000"]}], "workload": {"name": "ready", "cmd": ["./nap"]},
 "templates": {"dir": "v1", "starts": 20}, "duration": "4s",
 "faults": {"preset": "none", "crash": {"rate": "60/m", "downtime": "100ms..200ms"}}}
END
clean 'the rules of concurrency and of faults hold for each prefix' "$(ends 0 '' -c simrun.json -seeds 1-40 -keep -q
	python3 "$here/rules.py" .simrun/seed-*/trace.jsonl)"
clean 'runs are deterministic' "$(ends 0 '' -c simrun.json -seeds 1-4 -check -q)"

starts() { grep -o 'test command [a-z_]* starts' "$1" | tr '\n' ' '; }
mkdir two
ln -s ../nap two/parallel_driver_a
ln -s ../nap two/parallel_driver_b
clean 'reseed changes only the later commands' "$(for seed in 7 8; do
	ends 0 '' -templates two -fault "reseed:at=10s,seed=$seed" -trace "events:../trace$seed"
done
[ "$(starts ../trace7)" != "$(starts ../trace8)" ] || echo 'the same commands'
[ "$(starts ../trace7 | head -c 300)" = "$(starts ../trace8 | head -c 300)" ] || echo 'another start')"

for prefix in first parallel_driver serial_driver singleton_driver anytime eventually finally; do
	case $prefix in *_driver) ;; *) command_file "$prefix/serial_driver_ok" : ;; esac
	command_file "$prefix/${prefix}_bad" 'exit 3'
	clean "a failing ${prefix}_ command fails the run" \
		"$(ends 1 "test command ${prefix}_bad exited with status 3" -templates "$prefix")"
done
clean 'the failure replays' "$(ends 1 'finally_bad exited with status 3' replay .simrun/seed-1; grep -i differ ../out)"

command_file kill/singleton_driver_a '(while sleep 1; do echo >>/tmp/beat; done &) ; sleep 1000'
command_file kill/eventually_a 'rm -f /tmp/beat; sleep 3; test ! -e /tmp/beat && echo all is quiet'
clean 'eventually_ kills the orphans of a driver too' "$(ends 0 'all is quiet' -templates kill)"
command_file stuck/singleton_driver_a 'sleep 100000'
clean 'a command that never ends fails the run' "$(ends 1 'singleton_driver_a did not finish' -templates stuck)"
command_file listens/singleton_driver_a 'exec /usr/bin/python3 -Sc "import socket, time
s = socket.create_server((\"\", 8080)); time.sleep(10); print(\"served\")"'
clean 'a command that listens is no fault target' "$(ends 0 served -accept no-fault -templates listens -faults crash:rate=60/m -keep
	grep 'node .* is up' .simrun/seed-1/trace.jsonl)"

command_file ready/singleton_driver_a 'test -e /tmp/ready && echo "ran on ${SIMRUN_NODE:-driver}"'
script=(-faults none -env "PATH=$PATH" sh -c)
clean 'commands wait for setup-complete, and the script may go on' "$(ends 0 'ran on driver' -templates ready \
	"${script[@]}" 'sleep 5; : >/tmp/ready; simrun setup-complete; sleep 100000')"
clean 'commands wait for the end of the script' \
	"$(ends 0 'ran on driver' -templates ready "${script[@]}" 'sleep 5; : >/tmp/ready')"
clean 'setup that never ends' "$(ends 2 'call simrun setup-complete' -templates ready "${script[@]}" 'sleep 100000')"
clean 'commands on a node' "$(ends 0 'ran on n1' -v -templates n1:ready \
	"${script[@]}" ': >/tmp/ready; simrun start n1 sleep 100 &')"
clean 'a node that does not exist' "$(ends 2 'node n9 was not up' -templates n9:ready)"

mkdir -p image/opt/antithesis/test/v1/main
cp nap image/
echo 'int pause(void); int main(void) { return pause(); }' | cc -static -xc -o image/idle -
echo 'int main(void) { return 4; }' | cc -static -xc -o image/opt/antithesis/test/v1/main/finally_bad -
ln -s /nap image/opt/antithesis/test/v1/main/singleton_driver_a
echo '{"nodes": [{"name": "c", "root": "image", "cmd": ["/idle"]}], "workload": {"name": "w", "cmd": ["./nap"]},
	"templates": {"node": "c"}, "faults": "none"}' >image.json
clean 'a crash of its node kills a command without failing it, and finally_ is left out' \
	"$(ends 2 'no finally_ command ran' -c image.json -fault crash:node=c,at=1s)"
clean 'that gap can be accepted' "$(ends 0 'because of -accept unfinished-check' -accept unfinished-check -c image.json -fault crash:node=c,at=1s)"
cp -a image second && rm second/opt/antithesis/test/v1/main/* && cp nap second/opt/antithesis/test/v1/main/first_b
jq '.nodes += [{name: "d", root: "second", cmd: ["/idle"]}] | .templates.node = "d,c"' image.json >joined.json
clean 'the templates of two nodes are joined' "$(ends 1 'finally_bad exited with status 4' -c joined.json
	jq -r 'select(.text | strings | test("^test command .* starts")) | .node + " " + .text' .simrun/seed-1/trace.jsonl |
		cut -d' ' -f1,4 | diff - <(printf '%s\n' 'd first_b' 'c singleton_driver_a' 'c finally_bad'))"
clean "templates in a node's image, and their archive" "$(ends 1 'finally_bad exited with status 4' -c image.json
	ends 0 '' pack .simrun/seed-1 -o ../image.tar.zst
	rm -r image
	ends 1 'finally_bad exited with status 4' replay ../image.tar.zst; grep -i differ ../out)"

command_file race/parallel_driver_a 'mkdir /tmp/lock || exit 1; rmdir /tmp/lock'
clean 'hunt finds a race between parallel drivers' \
	"$(ends 1 'parallel_driver_a exited with status 1' hunt -j 1 -runs 200 -max-failures 1 -templates race)"
clean 'without a command, the reports have a name' "$(ends 1 '^FAIL' -seeds 1-2 -junit ../race.xml -html ../race.html -templates race
	grep -L 'testsuite name="templates"' ../race.xml; grep -L '<title>.*templates' ../race.html)"
clean 'and the shards merge' "$(ends 1 '^FAIL' -seeds 1-2 -shard 1/1 -templates race; ends 1 '^2 seeds: ' merge)"

mkdir empty
command_file only/first_a :
command_file plain/anytime_a :
chmod -x plain/anytime_a
echo '{"templates": {"parallel": 0}}' >bad.json
clean 'bad input' "$(ends 125 'cannot read the directory .*/missing' -templates missing
	ends 125 'no test commands in' -templates empty
	ends 125 'needs a parallel_driver_' -templates only
	ends 125 'anytime_a is not executable' -templates plain
	ends 129 'expected DIR' -templates :x
	ends 129 'bad.json:1: templates.parallel' -c bad.json)"
done_testing
