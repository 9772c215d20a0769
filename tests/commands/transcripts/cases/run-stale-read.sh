# shellcheck shell=bash
# A run with an invalid history gives its reason, a minimal counterexample, and its faults with rounded numbers.
script test.sh <<'END'
SIMRUN_NODE=db sleep 9 &
log() { echo "{\"type\":\"$1\",\"process\":$2,\"f\":\"$3\",\"key\":\"$4\",\"value\":$5}" >>"$SIMRUN_OUTPUT"; sleep 0.25; }
log invoke 24 write a 26; log ok 24 write a 26
log invoke 25 write b 1; log ok 25 write b 1
log invoke 24 read a null; log ok 24 read a null
END
mask 's/(at the failure, )[0-9.]+s/\1TIME/'
mask 's/-epoch [^ ]+/-epoch DATE/' 's/([0-9]\.[0-9])[0-9]{3}s/\1...s/g' 's/[0-9.]+m?s before/TIME before/'
options=(-model cas-register -faults none -fault 'crash:node=db,at=123456us,downtime=4567891us')
piped simrun "${options[@]}" ./test.sh
