# shellcheck shell=bash
# A worker exits with an error and nothing restarts it, so the test fails much later.
script test.sh <<'END'
SIMRUN_NODE=worker sh -c 'sleep 1; echo "connection lost"; exit 1' &
sleep 5
simrun fail 'the job never ran'
END
mask 's/-epoch [^ ]+/-epoch DATE/' 's/[0-9]+(\.[0-9]+)? ?m?s\b/TIME/g'
piped simrun -faults none ./test.sh
