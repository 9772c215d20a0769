#!/usr/bin/env bash
# simrun slurm against a real Slurm: munged, slurmctld and two slurmd on loopback. They run in network, pid, mount and
# UTS namespaces of their own, with all their files in the test's directory, so they end with this script.
# shellcheck disable=SC2317 # await calls the functions
set -u
PATH=$PATH:/usr/sbin
if [ $$ != 1 ] || [ "${1-}" != inside ]; then
	if [ "$(id -u)" != 0 ] || ! command -v slurmctld >/dev/null || ! command -v munged >/dev/null; then
		printf 'ok 1 - slurm # SKIP needs root, slurm-wlm and munge\n1..1\n'
		exit
	fi
	exec "$(dirname "$0")/../../lib/private_net.sh" unshare --pid --uts --fork --kill-child --mount-proc "$0" inside
fi
# shellcheck source=tests/search/shards/common.sh
. "$(dirname "$0")/common.sh"

state=$work/slurm
mkdir "$state" && chmod 755 "$work" || exit 1
unset "${!SLURM_@}" "${!SBATCH_@}" "${!SQUEUE_@}" "${!SCANCEL_@}"
export SLURM_CONF=$state/slurm.conf
hostname localhost
# Slurm resolves names with AI_ADDRCONFIG, which ignores 127.0.0.1.
ip address add 127.0.0.2/8 dev lo
cat >"$SLURM_CONF" <<EOF
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
SlurmUser=root
AuthType=auth/munge
AuthInfo=socket=$state/munge.socket,cred_expire=5
StateSaveLocation=$state/saved
SlurmdSpoolDir=$state/spool-%n
SlurmctldPidFile=$state/slurmctld.pid
SlurmdPidFile=$state/slurmd-%n.pid
SlurmctldLogFile=$state/slurmctld.log
SlurmdLogFile=$state/slurmd-%n.log
MailProg=/bin/true
MpiDefault=none
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=sched_interval=1,batch_sched_delay=0
SlurmdParameters=config_overrides
MessageTimeout=60
ReturnToService=2
NodeName=n1 NodeHostname=localhost NodeAddr=127.0.0.1 Port=6821 CPUs=1
NodeName=n2 NodeHostname=localhost NodeAddr=127.0.0.1 Port=6822 CPUs=1
PartitionName=all Nodes=n1,n2 Default=YES State=UP
EOF
mungekey --create --keyfile="$state/munge.key"
munged --foreground --force --key-file="$state/munge.key" --socket="$state/munge.socket" --pid-file="$state/munged.pid" \
	--seed-file="$state/munged.seed" >"$state/munged.log" 2>&1 &
daemons=($!)
# The kernel ends the namespace's other processes when this script, its pid 1, exits.
trap '{ kill -KILL "${daemons[@]}"; wait "${daemons[@]}"; } 2>/dev/null; cd /; rm -rf "$work"' EXIT
await $$ test -S "$state/munge.socket"
slurmctld -D >/dev/null 2>&1 &
daemons+=($!)
for node in n1 n2; do
	slurmd -D -N "$node" >/dev/null 2>&1 &
	daemons+=($!)
done
nodes_idle() { [ "$(sinfo -h -t idle -o '%D %t' 2>/dev/null)" = '2 idle' ]; }
if ! await $$ nodes_idle; then
	not_ok 'Slurm starts with two nodes' "$(tail "$state"/*.log)"
	done_testing
fi
ok 'Slurm starts with two nodes'

job_id() { sed -n 's/^simrun: submitted job \([0-9]*\) .*/\1/p' "$1"; }
task_is() { [ "$(squeue -h -r -t all -j "$1" -o %T)" = "$2" ]; }

# ---- a sweep, of which one task is killed and requeued ----
sweep=(-seeds 1-150 -faults none sh mixed.sh "it's \$HOME; 100%")
exits 1 'a local sweep' simrun -json local.json -junit local.xml -html local.html "${sweep[@]}"
mv out local.txt
rm -r .simrun
dir=.simrun/shards/slurm-1
# The held tasks keep the job in the queue while task 2 is dead.
simrun slurm -shards 3 -sbatch --hold run -json slurm.json -junit=slurm.xml -html slurm.html "${sweep[@]}" >slurm.txt 2>&1 &
submitter=$!
await $$ grep -qs '^job ' slurm.txt
job=$(job_id slurm.txt)
scontrol release "${job}_2"
await $$ has_lines "$dir/shard-2-of-3.1.jsonl" 3
kill -KILL "$(pgrep -o -f -- '-shard 2/3')"
await $$ task_is "${job}_2" FAILED
simrun merge "$dir" >out 2>&1
says 'a merge names the killed task' 'shard 2 is unfinished after [0-9]+ seeds: it was killed'
scontrol requeue "${job}_2"
scontrol release "${job}_1,${job}_3"
wait "$submitter"
equal 'the exit status is that of the local sweep' $? 1
says 'progress is shown' "^job $job: [0-9]+ tasks waiting, [1-9] running, [0-9]+ ended; [1-9][0-9]* runs" slurm.txt
says 'the requeued task is counted once' "shard 2 has 2 attempts; counted: $dir/shard-2-of-3.2.jsonl" slurm.txt
scontrol show job "${job}_2" >job.txt
says 'Slurm has restarted it' 'Restarts=1' job.txt
equal 'both nodes ran tasks' "$(squeue -h -r -t all -j "$job" -o %N | sort -u | xargs)" 'n1 n2'
equals_local Slurm slurm

# ---- a hunt ----
cat >store.sh <<'EOF'
mkdir data && sync
SIMRUN_NODE=n1 bash -c 'for i in $$-{1..3}; do echo "$i" >>"data/$i"; echo "$i"; sleep 0.5; done' 2>/dev/null | sort -u >acked
while read -r i; do [ -s "data/$i" ] || { echo "record $i is lost"; exit 1; }; done <acked
EOF
exits 1 'a hunt' simrun slurm -shards 4 hunt -until-fail -for 1h -shrink 4 -faults power sh store.sh
says 'finds the lost record' '^failure 1 of [0-9]+, in [0-9]+ runs?: the driver exited with status 1: record [0-9-]+ is lost'
says 'and -until-fail cancels the tasks that wait' '^  missing: shards? (3-)?4$'
exits 1 'the find replays' simrun replay "$(sed -n 's/^reproduce: simrun replay //p' out)"
says 'to its hash' '^the same run as recorded'

# ---- cancelling, and running shards again ----
simrun slurm -shards 2 -sbatch --hold run -seeds 1-4 true >cancel.txt 2>&1 &
submitter=$!
await $$ grep -qs '^job ' cancel.txt
job=$(job_id cancel.txt)
scontrol release "${job}_1"
await $$ task_is "${job}_1" COMPLETED
kill -TERM "$submitter"
wait "$submitter"
equal 'SIGTERM ends the command' $? 143
clean 'and cancels the job' "$(squeue -h)"
says 'the report names the shard that never ran' '^  missing: shard 2$' cancel.txt
again=$(sed -n 's/^simrun: to run those shards again: //p' cancel.txt)
exits 0 'the printed command runs it' sh -c "${again/--hold/--wait}"
exits 0 'and then the sweep passes' simrun merge .simrun/shards/slurm-3

exits 125 'a job that Slurm refuses' simrun slurm -shards 2 -sbatch --partition=none run -seeds 1-4 true
says "has Slurm's message" 'invalid partition'
equal 'and leaves no directory' "$(cd .simrun/shards && echo *)" 'slurm-1 slurm-2 slurm-3'
exits 0 '-detach' simrun slurm -shards 2 -detach -sbatch --hold run -seeds 1-4 true
equal 'leaves the job in the queue' "$(squeue -h -r -o %T | xargs)" 'PENDING PENDING'

done_testing
