#!/usr/bin/env bash
# simrun kubernetes, without a cluster: the Job is validated against the API's schema, and its command runs here with
# the container's capabilities and volume.
# shellcheck disable=SC2016 # the words are meant literally
set -u
# shellcheck source=tests/search/shards/common.sh
. "$(dirname "$0")/common.sh"
requirements=$top/tests/search/shards/requirements.txt
venv=$top/build/cache/kubernetes-venv

install_validator() {
	mkdir -p "$venv" || return
	{
		flock 9 || return
		cmp -s "$requirements" "$venv/installed.txt" && return
		python3 -m venv "$venv" && "$venv/bin/pip" install -q -r "$requirements" && cp "$requirements" "$venv/installed.txt"
	} 9>"$venv/lock"
}

sweep=(-seeds 1-24 -faults none sh mixed.sh '$(JOB_UID) $$ "quoted"')
simrun kubernetes -shards 3 -image tests:1 -claim results -workdir "$PWD" run "${sweep[@]}" >sweep.json
simrun kubernetes -shards 8 -image tests:1 -claim results -name nightly -parallelism 2 -memory 8G \
	hunt -until-fail -j 4 ./test >hunt.json
equal 'the options reach the Job' \
	"$(jq -cS '[.metadata.name, (.spec | .completionMode, .completions, .parallelism, .template.spec.containers[0].resources)]' hunt.json)" \
	'["nightly","Indexed",8,2,{"limits":{"memory":"8388608Ki"},"requests":{"cpu":"4"}}]'
exits 129 '-parallelism 0' simrun kubernetes -shards 2 -image tests:1 -claim results -parallelism 0 hunt ./test
says 'it counts pods' 'a number of pods from 1'
action() { jq -r "first(.spec.podFailurePolicy.rules[] | select(.onExitCodes.values | index($2)) | .action) // \"retry\"" "$1"; }
equal 'a failure ends its index, or with -until-fail the Job; a killed pod is retried' \
	"$(action sweep.json 1) $(action hunt.json 1) $(action sweep.json 143)" 'FailIndex FailJob retry'

for level in baseline restricted; do
	simrun kubernetes -shards 3 -image tests:1 -claim results -workdir "$PWD" -pod-security $level run "${sweep[@]}" >$level.json
done
privileges() {
	jq -c '.spec.template.spec | [.securityContext.fsGroup, (.containers[0].securityContext | .runAsUser, .runAsNonRoot,
		.allowPrivilegeEscalation, .seccompProfile.type, .appArmorProfile.type, (.capabilities.add | length, any(. == "SYS_ADMIN")))]' "$1"
}
equal 'pods are privileged by default' "$(privileges sweep.json)" '[null,0,null,null,"Unconfined","Unconfined",11,true]'
equal '-pod-security baseline' "$(privileges baseline.json)" '[null,0,null,false,"RuntimeDefault",null,10,false]'
equal '-pod-security restricted' "$(privileges restricted.json)" '[1000,1000,true,false,"RuntimeDefault",null,0,false]'
answers 129 'an unknown level' 'baseline' simrun kubernetes -shards 2 -image tests:1 -claim results -pod-security none hunt ./test

if install_validator >out 2>&1; then
	validate=("$venv/bin/kubernetes-validate" --strict)
	for version in 1.30 1.37; do
		exits 0 "the Jobs are valid for Kubernetes $version" "${validate[@]}" -k "$version" {sweep,hunt,baseline,restricted}.json
		equal 'all were checked' "$(grep -c '^INFO .* passed for resource job' out)" 4
	done
	rejects() { # NAME FILTER REGEX
		jq "$2" sweep.json >broken.json
		exits 1 "the validator rejects $1" "${validate[@]}" broken.json
		says 'for that reason' "$3"
	}
	rejects 'an unknown field' '.spec.template.spec.containers[0].securityContext.seccomp = 1' "'seccomp' was unexpected"
	rejects 'a wrong type' '.spec.completions = "3"' "'3' is not of type"
	rejects 'a missing field' 'del(.spec.podFailurePolicy.rules[1].action)' "'action' is a required"
else
	skip 'the Jobs are valid' "cannot install kubernetes-validate: $(tail -n 1 out)"
fi

if [ "$(id -u)" != 0 ]; then
	skip "the container's command runs" 'needs root'
	done_testing
fi
have_namespaces "the container's command runs" 'the test makes mounts' || done_testing
exits 1 'a local sweep' simrun -json local.json -junit local.xml -html local.html "${sweep[@]}"
mv out local.txt
rm -r .simrun && mkdir .simrun "$work/volume"
container() { jq -r ".spec.template.spec.containers[0] | $1" sweep.json; }
# The kubelet expands $(NAME), and reduces $$ to $.
mapfile -t command < <(container '.command[] | gsub("\\$(?<x>\\$|\\(JOB_UID\\))"; if .x == "$" then "$" else "uid" end)')
capabilities=-all,$(container '.securityContext.capabilities.add | map("+" + ascii_downcase) | join(",")')
pod() { # INDEX CAPABILITIES [OPTION...]
	JOB_COMPLETION_INDEX=$1 JOB_UID=uid unshare --mount sh -c 'mount --bind "$1" "$2" && shift 2 && exec "$@"' sh \
		"$work/volume" "$(container '.volumeMounts[0].mountPath')" setpriv --bounding-set "$2" \
		"${command[@]:0:4}" "${@:3}" "${command[@]:4}" >out 2>&1
}
pod 0 "${capabilities/,+sys_admin/}" -sandbox namespaces
equal 'without CAP_SYS_ADMIN, no run with namespaces starts' $? 125
for index in 0 1 2; do pod "$index" "$capabilities"; done
rmdir .simrun && mv "$work/volume" .simrun
exits 1 "with the Job's capabilities, the volume has the sweep" \
	simrun merge -json pods.json -junit pods.xml -html pods.html .simrun/shards/simrun-uid
mv out pods.txt
equals_local Kubernetes pods

done_testing
