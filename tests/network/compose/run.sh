#!/usr/bin/env bash
# Compose files (docs/guides/compose.md). Usage: run.sh [quick|services|docker|long|soak]
#
# Each compose.json is the output of the real Compose for the compose.yaml beside it, which soak verifies. The programs
# docker and podman are tests/network/images/engine.sh, so no engine is contacted.
# shellcheck disable=SC2016
set -u
# shellcheck source=tests/commands/pack/lib.sh
. "$(dirname "$0")/../../commands/pack/lib.sh"
examples=$top/examples/compose
user=$((me ? me : 65534))
engine=$work/engine
images=(-images "$work/images.tar")
mkdir -p "$engine"/{docker,podman} "$work/home-$user"
chown -R "$user" "$engine" "$work/home-$user"
install "$top/tests/network/images/engine.sh" "$work/bin/docker"
install "$top/tests/network/images/engine.sh" "$work/bin/podman"

build_images() { python3 "$here/example_images.py" "$work/images.tar" "$@" || exit 1; }

# The files name the platform of x86-64 as the host's, and Arm's as the other one.
for_host=''
[ "$HOSTTYPE" != aarch64 ] || for_host='s,linux/amd64,linux/HOST,g; s,linux/arm64,linux/amd64,g; s,linux/HOST,linux/arm64,g'

# Enters a copy of a project that belongs to the ordinary user.
project() { # DIRECTORY
	local copy
	copy=$(mktemp -d "$work/project-XXXXXX")
	cp -r "$1/." "$copy" && chmod 755 "$copy" && chown -R "$user" "$copy" && cd "$copy" || exit 1
	[ -z "$for_host" ] || sed -i "$for_host" compose.*
}

ends() { # STATUS REGEX SIMRUN_ARGUMENTS...
	local status=0
	as "$user" simrun "${@:3}" >"$out_file" 2>&1 </dev/null || status=$?
	[ "$status" = "$1" ] || echo "status $status; expected $1"
	said "$2"
}

# ---- the translation ----

test_keys() {
	project "$here/keys"
	ln -s ../images.tar .
	clean 'init translates every key, and names those that it ignores' "$(
		ends 0 '^wrote' init -compose compose.json -images images.tar written.json && diff simrun.json written.json
		said 'ignored: cap_add \(web\), ports without.*, ports other than TCP \(web\), deploy.resources' \
			'networks are joined' './missing does not exist'
	)"
	clean 'the services get their settings' "$(
		ends 0 'check . 5\$ 1 \[\] /work 0 www$' -v -compose compose.json -images images.tar && said 'check . a secret$'
		hash_line >compose.hash
		[ ! -e missing ] || echo 'the host has changed'
	)"
	clean 'that simrun.json makes the same run' "$(repeats compose 0 as "$user" simrun -c written.json)"
	clean 'names resolve for a script, and later options override the file' "$(
		ends 0 'survived 1 fault' -images images.tar -compose=compose.json -grace 1s -fault crash:node=web,at=5s -- \
			sh -c 'echo $(getent hosts store worker front | cut -d" " -f1 | sort); sleep 5'
		said '^10.1.0.2 10.1.0.3 172.18.0.4 172.18.0.5$'
	)"
}

# Writes one.json: a project with the service a, changed by a program of jq.
one_service() { jq "$1" <<<'{"name": "p", "services": {"a": {"image": "plain"}}}' >one.json; }

test_refusals() {
	local change message
	project "$here/keys"
	while IFS=$'\t' read -r change message; do
		one_service "$change"
		clean "refused: $change" "$(ends 129 "$message" -compose one.json "${images[@]}" true)"
	done < <(sed "$for_host" "$here/refused.tsv")
	one_service .
	echo '{"services": ' >cut.json
	clean 'a missing file' "$(ends 129 "cannot read 'none.yaml'" -compose none.yaml)"
	clean 'invalid JSON' "$(ends 129 'line 2 of its JSON' -compose cut.json)"
	clean 'a missing archive' "$(ends 129 'service a: image none.tar.*cannot find it' -compose one.json -images none.tar)"
	clean '-images alone' "$(ends 129 'it needs -compose' "${images[@]}" true)"
	clean '-images twice' "$(ends 129 'one file only' -compose one.json "${images[@]}" -images other.tar)"
	clean '-c beside -compose' "$(ends 129 'exclude each other' -compose one.json "${images[@]}" -c simrun.json)"
	clean 'an option that the file would undo' "$(ends 129 'must come before' -grace 1s -compose one.json "${images[@]}")"
	clean "a script's own -compose is not simrun's" "$(ends 0 '^-compose none$' -faults none echo -compose none)"
}

test_defaults() {
	project "$here/keys"
	one_service .
	clean 'without a script the run lasts a minute' "$(
		ends 0 '^PASS seed 1  60\.[0-9]+s' -compose one.json "${images[@]}" -faults none && said 'no service has a health check'
	)"
	one_service '.services.a.image = "checked:1"'
	power=(-fault 'power:node=a,at=6s,policy=all-lost,downtime=100ms' sh -c 'test -e /simrun-roots/a/ready && sleep 4 &&
		ls /simrun-roots/a/ready')
	clean "the image's health check delays the script, and set-up is durable" "$(
		ends 0 '^/simrun-roots/a/ready' -compose one.json "${images[@]}" "${power[@]}"
	)"
	one_service '.services.a.image = "checked:1" | ."x-simrun".durable = null'
	clean 'x-simrun turns that off' "$(ends 1 'ready.: No such file' -compose one.json "${images[@]}" "${power[@]}")"
}

test_tmpfs() {
	project "$here/keys"
	one_service '.services.a += {tmpfs: ["/new", "/own:size=1m,mode=700,uid=5,gid=6"],
		volumes: [{type: "tmpfs", target: "/long", tmpfs: {mode: 488}}]}'
	clean 'a tmpfs has its mode and owner' "$(
		ends 0 '^1777 0 0 700 5 6 750 0 0$' -compose one.json "${images[@]}" -faults none \
			sh -c 'cd /simrun-roots/a && echo $(stat -c "%a %u %g" new own long)'
	)"
}

test_templates() {
	project "$here/keys"
	one_service '.services = {client: {image: "client"}, server: {image: "server"}}'
	clean 'the templates of two images run, after a durable set-up' "$(
		ends 0 'client . driver on client$' -v -compose one.json "${images[@]}" -fault power:node=server,at=2s,policy=all-lost
		said 'server . finally on server once once$' 'client has test drivers, so it is no fault target'
	)"
	mkdir -p mounted && printf '#!/bin/sh\nexit 3\n' >mounted/parallel_driver_b && chmod +x mounted/*
	one_service '.services.a.volumes = [{type: "bind", source: "./mounted", target: "/opt/antithesis/test/v1/b"}] |
		."x-simrun".setup = "healthy"'
	clean 'templates from the host' "$(ends 1 'parallel_driver_b exited with status 3' -compose one.json "${images[@]}")"
}

test_programs() {
	project "$here/keys"
	one_service '.services.a.image = "app"'
	printf '#!/bin/sh\n[ "$1" = version ] || { echo "a warning" >&2; cat one.json; }\n' >"$engine/compose"
	chmod 755 "$engine/compose"
	python3 "$here/example_images.py" "$engine/podman/app.tar" plain
	clean 'YAML goes through docker compose, and images come from the engine' "$(
		ends 0 ^PASS -compose compose.yaml -compose settings.env -faults none true && said 'compose.yaml: a warning$'
		grep -qx 'docker compose -f compose.yaml -f settings.env config --format json' "$engine/log" || show "$engine/log"
		grep -q '^podman save' "$engine/log" || show "$engine/log"
	)"
	printf '#!/bin/sh\n[ "$1" = version ] || { echo "line 3: bad" >&2; exit 1; }\n' >"$engine/compose"
	clean "Compose's error is shown" "$(ends 129 'docker failed: line 3: bad$' -compose compose.yaml)"
	mkdir old && printf '#!/bin/sh\necho 1.29.2\n' >old/docker-compose && chmod +x old/*
	clean 'Compose 1 is named' "$(
		as "$user" env PATH="$PWD/old" "$simrun" -compose compose.yaml >"$out_file" 2>&1
		said 'needs Compose 2 or later'
	)"
	clean 'without Compose' "$(
		as "$user" env PATH=/nonexistent "$simrun" -compose compose.yaml >"$out_file" 2>&1
		said 'YAML needs docker compose or docker-compose'
	)"
}

# Writes one.json with these services. sh(SCRIPT) is a service with the shared volume /v, and after(NAME) a condition.
services() { # JQ_OBJECT [ROLES]
	one_service 'def sh(s): {image: "plain", command: ["sh", "-c", s], volumes: [{type: "volume", source: "v", target: "/v"}]};
		def after(n): {depends_on: {(n): {condition: "service_completed_successfully"}}};
		.volumes.v.external = true | .services = ('"$1"') | ."x-simrun".services = ({'"${2-}"'} | map_values({role: .}))'
}
gives() { ends "$1" "$2" -v -keep -compose one.json "${images[@]}" -faults none "${@:3}"; }

test_order() {
	project "$here/keys"
	services '{a: (sh("echo $$(cat /v/f)") + after("b")), b: (sh("echo b >>/v/f") + after("c")), c: (sh("echo c >>/v/f") + after("d")),
		d: (sh("sleep 1; echo d >>/v/f") + after("e")), e: sh("sleep 5; echo e >>/v/f")}' \
		'a: "finally", b: "finally", c: "workload", d: "workload"'
	clean 'services with roles wait for their dependencies' "$(gives 0 'a . e d c b$' && said 'external volume v starts as a new one')"
	services '{a: (sh(":") + after("b")), b: sh("sleep 1; exit 3")}' 'a: "workload"'
	clean 'a failed migration is no pass' "$(gives 2 'node b exited with status 3')"
	jq '.services.a.depends_on.b.required = false' one.json >changed && mv changed one.json
	clean 'unless it is optional' "$(gives 0 'without the optional node b' && ends 0 ^PASS replay seed-1)"
	services '{a: (sh(":") + after("b")), b: sh(":")}' 'a: "workload", b: "finally"'
	clean 'an impossible order is refused' "$(gives 129 'starts in a later phase')"
	services '{a: (sh("echo $$(cat /v/f)") + after("b")), b: sh("sleep 9; echo b >>/v/f"), c: sh("echo c >>/v/f")}' \
		'a: "finally", c: "workload"'
	clean 'what a final service waits for is no part of the set-up' "$(gives 0 'a . c b$')"
}

test_exits() {
	project "$here/keys"
	services '{db: sh("sleep 999"), sut: sh("sleep 2; exit 1")}'
	clean 'a failed service fails the run, and its replay' "$(gives 1 'sut exited with status 1' && ends 1 ^FAIL replay seed-1)"
	clean 'also after a fault' "$(gives 1 'sut exited with status 1 and stayed down' -fault crash:node=db,at=1s)"
	clean 'and under a script' "$(gives 1 'sut exited with status 1 and stayed down' sleep 3)"
	services '{db: sh("sleep 999"), sut: sh("sleep 2; missing")}'
	clean 'a missing test program fails too' "$(gives 1 'sut exited with status 127')"
	services '{db: sh("sleep 999"), sut: (sh("sleep 9; exit 1") + {restart: "on-failure"})}'
	clean 'restarts do not hide a failure' "$(gives 1 'sut exited with status 1 after each restart')"
	services '{db: sh("sleep 999"), sut: (sh("sleep 19; exit 1") + {restart: "on-failure"})}'
	clean 'nor do rare ones give a pass' "$(gives 2 'sut keeps failing')"
	services '{db: sh("sleep 3; : >/v/up; sleep 999"), app: (sh("sleep 1; [ -e /v/up ] && sleep 999") + {restart: "always"})}'
	clean 'a server may fail until its peer is up' "$(gives 0 'app is restarted by its policy')"
	services '{db: sh("sleep 999"), sut: sh("sleep 2")}'
	clean 'a service may succeed, or be killed' "$(gives 0 ^PASS -fault crash:node=sut,at=1s,downtime=forever && gives 0 ^PASS)"
	local hunt=(hunt -j 1 -runs 40 -faults 'crash,exempt=sut' -compose one.json "${images[@]}")
	local db='db: sh("[ -e /v/up ] && : >/v/again; : >/v/up; sleep 999")'
	services "{$db"', sut: sh("sleep 15; [ ! -e /v/again ]")}'
	clean 'a test that fails only under some faults is a find' "$(ends 1 'sut exited with status 1' "${hunt[@]}")"
}

test_common_keys() {
	local hooks='post_start: [{command: ["sh", "-c", "sleep 2; echo $$X $$PWD $$(id -G) >f"], user: "0", working_dir: "/v",
		environment: {X: "x"}}, {command: ["sh", "-c", "id -G"]}]'
	project "$here/keys"
	services '{a: (sh("sleep 99") + {user: "7:7", group_add: ["root", 44], '"$hooks"'}), b: (sh("cat /v/f") + {depends_on: {a: {}}})}'
	clean 'post_start and group_add' "$(gives 0 'b . x /v 0 44$' && said 'a . 7 0 44$' && ends 0 ^PASS replay seed-1)"
	services '{a: (sh("sleep 99") + {post_start: [{command: ["sh", "-c", "exit 4"]}]})}'
	clean 'a failed post_start is no pass' "$(gives 2 'post_start command exited with status 4')"
	services '{a: (sh("sleep 1") + {post_start: [{command: ["sleep", "9"]}]})}'
	clean 'a service that ends before it' "$(gives 0 'a ended before its post_start' true)"
	services '{a: (sh(":") + {group_add: ["none"]})}'
	clean 'an unknown group' "$(gives 125 "has no group 'none'")"
	services '{a: sh("sleep 99"), b: (sh("sleep 99") + {network_mode: "service:a"}), c: (sh("sleep 99") + {network_mode: "service:b"}),
		h: (sh("sleep 99") + {network_mode: "host", ports: [{target: 80, published: "80"}]})}'
	clean 'network_mode shares addresses' "$(
		gives 0 'at 172.18.0.2 172.18.0.2 172.18.0.254$' sh -c 'echo at $(getent hosts a c h | cut -d" " -f1)'
	)"
	echo '{"faults": "none", "nodes": [{"name": "a", "ip": "10.0.0.2", "cmd": "sleep 99"}, {"name": "b", "network_of": "a",
		"cmd": "python3 -m http.server -b 127.0.0.1 8000"}]}' >shared.json
	clean 'and the loopback, also after a restart' "$(
		ends 0 '^survived 1' -c shared.json -fault crash:node=b,at=1s,downtime=1s bash -c 'sleep 5
			! (: </dev/tcp/127.0.0.1/8000) && simrun exec a bash -c ": </dev/tcp/127.0.0.1/8000"'
	)"
	clean "a sidecar's power loss leaves the address up" "$(
		ends 0 'Connection refused' -v -c shared.json -fault power:node=b,at=1s,downtime=1m bash -c 'sleep 2; ! (: </dev/tcp/a/1)'
	)"
}

test_resolution() {
	local change
	project "$here/keys"
	services '{a: sh("echo resolved; sleep 99")}' && mv one.json resolved.json
	printf '#!/bin/sh\n[ "$1" = version ] || cat resolved.json\n' >"$engine/compose"
	chmod 755 "$engine/compose"
	for change in 'environment.A = "${B:-c}"' 'command = ["echo", "$$$B"]' 'environment.A = null' 'profiles = ["debug"]'; do
		one_service ".services.a.$change"
		clean "Compose resolves $change, or it is refused" "$(
			gives 0 'a . resolved$'
			as "$user" env PATH=/nonexistent "$simrun" -compose one.json >"$out_file" 2>&1
			said "resolving '.*' needs docker compose"
		)"
	done
	: >compose.override.yml
	clean 'an override file is named' "$(ends 0 'compose.override.yml is not applied' init -compose compose.yaml "${images[@]}" -)"
	clean 'unless it is given' "$(
		ends 0 '"nodes"' init -compose compose.yaml -compose ./compose.override.yml "${images[@]}" -
		grep 'not applied' "$out_file"
	)"
}

# ---- as in Docker ----

# Prints the grace periods of the last run's stops, unless all of them are the expected one.
has_grace() { # PERIOD
	local periods
	periods=$(jq -r '[.faults[] | select(.kind == "stop") | .grace // "1s"] | unique | join(" ")' .simrun/seed-1/plan.json)
	[ "$periods" = "$1" ] || echo "grace periods: '$periods'; expected $1"
}

test_pid1() {
	local stop=(-fault 'stop:node=a,at=1s,grace=2s,downtime=1s' sleep 5)
	local server='trap \"echo saved; exit\" TERM; sleep 99 & wait'
	project "$here/keys"
	services '{a: (sh("sh -c \"$$S\"; echo ended") + {environment: {S: "'"$server"'"}})}'
	clean 'a server behind a shell gets no stop signal' "$(
		gives 0 'a ignores its stop signal.*\(sh\).* with exec ' "${stop[@]}" && ends 0 ^PASS replay seed-1
		grep -E 'a . (saved|ended)' "$out_file"
		jq -e '.faults[0].effect.sigkills == 1' .simrun/seed-1/plan.json >/dev/null || cat .simrun/seed-1/plan.json
	)"
	jq '.services.a.stop_grace_period = "6s"' one.json >changed && mv changed one.json
	clean 'stop_grace_period applies to the stops of the preset mild, and not to -fault' "$(
		gives 0 ^PASS -fault stop:node=a,at=1s sleep 9 && has_grace 1s
		gives 0 ^PASS -faults mild sleep 600 && has_grace 6s
	)"
	services '{a: sh("'"$server"'")}'
	clean 'a handler gets it' "$(gives 0 'a . saved$' "${stop[@]}" && grep 'ignores its stop' "$out_file")"
	services '{a: sh("echo up; sleep 2; echo late; sleep 99")}'
	clean 'without a handler, the service runs until SIGKILL' "$(gives 0 'a . late$' -fault 'stop:node=a,at=1s,grace=2s,downtime=1m' sleep 5)"
	services '{a: (sh("echo up; sleep 2; echo late; sleep 99") + {init: true})}'
	clean 'with init, it ends at once' "$(
		gives 0 'a . up$' -fault 'stop:node=a,at=1s,grace=2s,downtime=1m' sleep 5 && grep 'a . late' "$out_file"
	)"
	services '{a: sh("trap \"echo reloaded\" HUP; (kill -HUP 1; for s in TERM KILL STOP; do kill -$$s 1 $$$$; done); kill 1; echo alive")}'
	clean 'signals to pid 1 reach only its handlers' "$(gives 0 'a . reloaded$' sleep 1 && said 'a . alive$')"
	services '{a: (sh("(kill -KILL 1); echo alive; (kill 1); sleep 1; echo survived") + {init: true})}'
	clean 'init forwards them' "$(gives 0 'a . alive$' sleep 2 && grep 'a . survived' "$out_file")"
	services '{a: sh("sleep 99 & (kill -9 -1); wait $$!; echo child $$?"), b: sh("sleep 1; echo other")}'
	clean 'kill -1 stays in the service' "$(gives 0 'a . child 137$' sleep 2 && said 'b . other$')"
	services '{a: sh("sleep 99 & kill 0; wait $$!; echo child $$?")}'
	clean 'the first process survives its signal to its own group' "$(gives 0 'a . child 143$' sleep 2)"
	services '{a: sh("(sleep 1; echo orphan) & echo first")}'
	clean 'the service ends with its first process' "$(gives 0 'a . first$' sleep 2 && grep orphan$ "$out_file")"
	services '{a: sh("trap \"trap - TERM; kill $$$$; echo alive\" TERM; sleep 99 & wait; kill -9 $$$$; sleep 1; echo serving; wait")}'
	clean 'it survives a stop signal that it raises again' "$(
		gives 0 'a . serving$' -fault 'stop:node=a,at=1s,grace=2s,downtime=1m' sleep 5 && said 'only raises the signal again'
		gives 0 'a . serving$' sh -c 'sleep 1; simrun stop a -grace 2s' && said 'only raises the signal again'
		gives 0 ^PASS sleep 1 && grep 'a . alive' "$out_file"
	)"
	services '{a: sh("trap \"trap - TERM; kill $$$$; exit 0\" TERM; sleep 99 & wait")}'
	clean 'a process that then exits, as Go does, gets no warning' "$(
		gives 0 ^PASS -fault 'stop:node=a,at=1s,grace=2s,downtime=1m' sleep 5 && grep 'ignores its stop' "$out_file"
	)"
	services '{a: sh("(read name </proc/1/comm; read pid rest </proc/1/stat; echo $$name $$((pid - $$$$)) /proc/[1]); exit")}'
	clean '/proc/1 is the first process, which is listed only under its own pid' "$(gives 0 'a . sh 0 /proc/\[1\]$' sleep 1)"
	services '{a: sh("kill -ABRT $$$$")}'
	clean 'its own abort still ends it' "$(gives 1 SIGABRT sleep 1)"
}

test_capabilities() {
	local show='sh("while read -r k v; do [ $$k != CapEff: ] || echo $$v; done </proc/self/status")'
	project "$here/keys"
	services "{a: $show, b: ($show + {cap_add: [\"CAP_IPC_LOCK\"]}), c: ($show + {user: \"7\"})}"
	clean "root has Docker's capabilities, and those of cap_add" "$(
		gives 0 'a . 00000000a80425fb$' sleep 1 && said 'b . 00000000a80465fb$' 'c . 0{16}$'
	)"
	clean 'a node of simrun start -root keeps those of 0.7.0' "$(
		ends 0 'CapEff:.*000000080184c7fb$' -v -faults none simrun start a -root "$work/images.tar" cat /proc/self/status
	)"
}

test_pins() {
	local retest=(retest -strict -runs 2 -j 1 bug.pin.json)
	variant() { # SAVE [JQ_PROGRAM]
		services '{a: (sh("[ -e /v/up ] && [ $$SAVE = no ] && : >/v/lost; : >/v/up; sleep 99") +
			{environment: {SAVE: "'"$1"'", DB_PASSWORD: "k3Jd8sLq0Zx7"}})}'
		jq "${2:-.}" one.json >changed && mv changed one.json
	}
	project "$here/keys"
	variant no
	clean 'a pin fails until its Compose file has the fix' "$(
		gives 1 ^FAIL -fault crash:node=a,at=1s,downtime=1s sh -c 'sleep 4; [ ! -e /simrun-volumes/v/lost ] || simrun fail lost'
		ends 0 bug.pin.json pin seed-1 bug.pin.json && grep -H k3Jd8sLq0Zx7 bug.pin.json
		ends 1 lost "${retest[@]}" && grep differs "$out_file"
		variant yes && ends 0 "today's one.json, which differs from the stored run in: a.env.SAVE$" "${retest[@]}"
		ends 0 a.env.SAVE retest -runs 2 -j 1 seed-1
	)"
	clean "it follows x-simrun's settings, and names a changed option" "$(
		variant yes '."x-simrun".forbid_output = ["^bad$"] | .services.b = {image: "plain", command: ["sh", "-c", "echo bad; sleep 99"]}'
		ends 1 'bad' "${retest[@]}"
		variant yes '."x-simrun".cpus = 3' && ends 2 'x-simrun has changed its cpus' "${retest[@]}"
		variant no '."x-simrun".durable = ["write:*"]' && ends 1 'x-simrun has changed its durable' "${retest[@]}"
	)"
	clean 'it translates with the recorded profiles' "$(
		printf '#!/bin/sh\n[ "$1" = version ] || cat "$COMPOSE_PROFILES.json"\n' >"$engine/compose" && chmod 755 "$engine/compose"
		variant no && mv one.json test.json
		as "$user" env COMPOSE_PROFILES=test simrun -keep -compose compose.yaml "${images[@]}" -faults none false >"$out_file" 2>&1
		ends 0 profile.pin.json pin seed-1 profile.pin.json && ends 1 'status 1' retest -runs 1 profile.pin.json
	)"
	clean 'a missing Compose file is an error' "$(ends 125 "cannot translate one.json again: cannot read" "${retest[@]}")"
	jq 'del(.compose, .secrets)' bug.pin.json >old.pin.json
	clean 'a pin without its files names the stored services' "$(ends 1 'testing the stored services.*: a \(' retest -runs 1 old.pin.json)"
}

# The stand-in for Compose takes the project's name from COMPOSE_PROJECT_NAME, or else from the file "name".
test_project_name() {
	local retest=(retest -runs 1 -j 1 pin.json)
	project "$here/keys"
	one_service '.services.a = {build: {context: "."}, tmpfs: ["/var/lib"]}'
	printf '#!/bin/sh\n[ "$1" = version ] || jq --arg n "${COMPOSE_PROJECT_NAME:-$(cat name)}" ".name = \\$n" one.json\n' >"$engine/compose"
	chmod 755 "$engine/compose"
	python3 "$here/example_images.py" "$engine/docker/shop-a.tar" version-1
	echo shop >name
	clean "a pin does not ask for an image's paths on the host" "$(
		ends 1 ^FAIL -compose compose.yaml -faults none && ends 0 pin.json pin seed-1 pin.json
		grep 'outside the checkout' "$out_file"
	)"
	echo other >name
	clean 'a pin falls back to the recorded name of its project' "$(ends 1 "using the recorded project name 'shop'" "${retest[@]}")"
	clean 'unless the user names the project' "$(
		as "$user" env COMPOSE_PROJECT_NAME=chosen simrun "${retest[@]}" >"$out_file" 2>&1
		said 'cannot translate.*chosen-a'
	)"
	cp "$engine/docker/shop-a.tar" "$engine/docker/other-a.tar"
	clean "or an image has today's name" "$(ends 1 'differs.*a.root' "${retest[@]}" && grep 'recorded project name' "$out_file")"
	clean 'images counts the other runs that need an image' "$(
		ends 0 'needed by .* and [1-9] other runs?$' images && ends 0 'needs, like [1-9] other runs?;' images -clear
	)"
	rm "$engine"/docker/{shop,other}-a.tar
}

# The stand-in's image "app" is replaced, as by `docker compose build`.
test_rebuilt_image() {
	rebuild() { python3 "$here/example_images.py" "$engine/docker/app.tar" "version-$1"; }
	project "$here/keys"
	one_service '.services.a.image = "app"'
	rebuild 1
	clean 'a find replays and packs after its image was rebuilt' "$(
		ends 1 'a . version 1$' -v -compose one.json -faults none && hash_line >old.hash
		cp "$engine/docker/app.tar" old.tar && rebuild 22
		ends 1 "^$(cat old.hash)" replay seed-1 && said 'guests get the recorded files'
		ends 0 find.tar.zst pack seed-1 -o find.tar.zst && ends 1 "^$(cat old.hash)" replay find.tar.zst
		as "$user" simrun replay -v -inputs current seed-1 >"$out_file" 2>&1
		said 'a . version 22$' '^reproduce: .* replay -inputs current '
	)"
	clean 'images says which run needs the image, also in another directory' "$(
		cd / && ends 0 "needed by $OLDPWD/.simrun/seed-1$" images
		ends 0 "removed the cached image [0-9a-f]{12}, which $OLDPWD/.simrun/seed-1 needs" images -clear
	)"
	clean 'the image then comes from the engine, by its id' "$(
		ends 125 'neither the image cache nor a container engine has the recorded image' pack seed-1 -o again.tar.zst
		mv old.tar "$engine/docker/untagged.tar" && ends 1 "^$(cat old.hash)" replay seed-1
	)"
}

# ---- the examples ----

passes() { # EXAMPLE FILE
	project "$examples/$1"
	clean "$1: passes with the default faults" "$(
		ends 0 'operations: [1-9][0-9]+ ok' -compose "$2" "${images[@]}" ./test.sh && said '^PASS' '^survived [1-9]'
	)"
}

# The find is replayed from its archive in another directory, without the images or their cache.
packs() { # NAME RUN
	local recorded=$PWD/find
	echo "determinism hash $(jq -r .determinism_hash "$2/result.json")" >"$recorded.hash"
	clean "$1: the find is packed, and replays without the images" "$(
		ends 0 find.tar.zst pack "$2" -o find.tar.zst
		project "$here/keys" && mv "$work/images.tar" "$work/away.tar" && ends 0 '^0 images' images -clear
		ends 1 "^$(cat "$recorded.hash") " replay "$recorded.tar.zst"
		mv "$work/away.tar" "$work/images.tar"
	)"
}

finds() { # EXAMPLE FILE REGEX HUNT_OPTIONS...
	project "$examples/$1"
	clean "$1: a hunt catches the unsafe configuration" "$(
		ends 1 "$3" hunt -until-fail -shrink 0 -env UNSAFE=1 -compose "$2" "${images[@]}" "${@:4}" ./test.sh
	)"
	packs "$1" "$(sed -n 's/^reproduce: simrun replay //p' "$out_file" | head -n 1)"
}

test_published_port() {
	project "$examples/uploads"
	clean 'uploads: a published port, a host file, and a volume that one service may only read' "$(
		ends 0 '^\[one\] always$' -compose compose.json "${images[@]}" -faults none sh -ec 'simrun exec app app add one
			! simrun exec viewer sh -c ">/files/two"
			echo "[$(simrun exec viewer app list)]" $(redis-cli -p 16379 config get appendfsync | tail -n 1)'
		said 'Read-only file system'
	)"
}

# A file with JSON needs no Compose, whatever its name is.
test_starter() {
	project "$examples/uploads"
	mv compose.json compose.yaml && rm test.sh
	clean 'init writes a test for the Compose file beside it, which passes' "$(
		ends 0 'simrun hunt -compose compose.yaml \./test\.sh$' init && said 'simrun.json is only an example'
		ends 0 '^PASS' -compose compose.yaml "${images[@]}" -fault crash:node=db,at=3s ./test.sh
	)"
	clean 'that test fails if a service stays down' "$(
		ends 1 'db is not healthy' -compose compose.yaml "${images[@]}" -faults none \
			-fault crash:node=db,at=3s,downtime=1h ./test.sh
	)"
	jq '.services[] |= del(.healthcheck, .depends_on)' compose.yaml >changed && mv changed compose.yaml && rm test.sh simrun.json
	clean 'without health checks, it connects to the ports' "$(
		ends 0 '^wrote test.sh' init
		grep -q 'db does not accept connections on port 6379' test.sh || cat test.sh
		ends 0 '^PASS' -compose compose.yaml "${images[@]}" -faults none ./test.sh
	)"
	services 'def check(s): {healthcheck: {test: ["CMD-SHELL", s], interval: "1s", timeout: "20s"}};
		{job: (sh(":") + check(":")), extra: (sh("sleep 999") + check("exit 1")), web: (sh("sleep 999") + check("sleep 12") + after("job"))}
		| .web.depends_on.extra = {condition: "service_healthy", required: false}'
	mv one.json compose.yaml && rm test.sh simrun.json
	clean 'it skips jobs and optional services, and gives a check its timeout' "$(
		ends 0 '^wrote test.sh' init
		ends 0 '^PASS' -compose compose.yaml "${images[@]}" -faults none ./test.sh
	)"
}

# Makes `docker compose` the real program. Debian 12's is version 1, which cannot print JSON.
use_real_compose() {
	local real=${COMPOSE:-$(command -v docker-compose)}
	[[ $real && $("$real" version --short) != 1.* ]] || return 1
	install "$real" "$engine/real"
	printf '#!/bin/sh\nDOCKER_HOST=unix://%s/no-engine exec %s/real "$@"\n' "$engine" "$engine" >"$engine/compose"
	chmod 755 "$engine/compose"
}

test_stored_json() {
	local dir
	for dir in "$examples"/*/ "$here/keys"; do
		project "$dir"
		clean "$(basename "$dir"): compose.json translates like the output of the real Compose" "$(
			ends 0 ^wrote init -compose compose.json "${images[@]}" stored.json
			ends 0 ^wrote init -compose compose.yaml "${images[@]}" real.json && diff stored.json real.json
		)"
	done
}

case ${1:-quick} in
quick)
	build_images small uploads
	test_keys
	test_refusals
	test_defaults
	test_tmpfs
	test_templates
	test_programs
	test_published_port
	test_starter
	;;
services)
	build_images small
	test_order
	test_exits
	test_common_keys
	test_resolution
	;;
docker)
	build_images plain
	test_pid1
	test_capabilities
	test_pins
	test_rebuilt_image
	test_project_name
	;;
long)
	requires examples etcd etcdctl psql
	build_images etcd postgres uploads
	for example in etcd postgres uploads; do passes $example compose.json; done
	clean 'uploads: Redis starts after zeros in its log' "$(
		ends 0 'Successfully truncated' -v -fault 'power:node=db,call=fdatasync,path=*.aof,when=5,lose=data:*.aof' \
			-compose compose.json "${images[@]}" ./test.sh
	)"
	finds uploads compose.json 'an acknowledged write is lost' -runs 20 -faults power
	;;
soak)
	requires examples etcd etcdctl psql
	build_images etcd postgres uploads small
	file=compose.json
	if use_real_compose; then
		file=compose.yaml
		test_stored_json
	else
		skip 'the real Compose' 'needs docker-compose 2 or later on the PATH, or its path in COMPOSE; conda-forge has it'
	fi
	finds etcd $file 'stale read|not linearizable' -runs 40 -faults partition
	finds postgres $file 'model set-final.*lost' -runs 20 -faults power -disk ext4
	;;
esac
done_testing
