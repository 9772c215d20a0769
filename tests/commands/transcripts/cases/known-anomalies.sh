# shellcheck shell=bash
# The pin of an invalid history does not accept another kind of anomaly. A pin without a kind accepts nothing.
script test.sh <<'END'
SIMRUN_NODE=db sh -c 'echo >>starts; exec sleep 9' &
for value in 1 2; do simrun op -json ok "$(simrun op -json invoke 0 write x $value)"; done
sleep 2
[ "$(wc -l <starts)" = 1 ] || value=$(cat wrong)
simrun op -json ok "$(simrun op -json invoke 0 read x)" "$value"
END
options=(-faults none -model register -fault 'crash:node=db,at=1s,downtime=10ms' ./test.sh)
echo 1 >wrong
capture simrun "${options[@]}"
mkdir known
mask '/stale\.json|^note: /!d' 's/ from [-0-9]+ [0-9:]+,/ from DATE,/' 's/(stale read): .*/\1: .../'
piped simrun pin seed-1 known/stale.json
echo 77 >wrong
piped simrun hunt -j 1 -runs 2 -shrink 4 -known known "${options[@]}"
jq 'del(.failure.anomalies) | .failure.message = "a target did not catch up"' known/stale.json >older.json
mv older.json known/stale.json
piped simrun hunt -j 1 -runs 2 -shrink 0 -known known "${options[@]}"
