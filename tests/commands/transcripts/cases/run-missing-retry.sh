# shellcheck shell=bash
# The hints for a script that gives up at its first failed request.
# shellcheck disable=SC2154 # command.sh sets $top
"${CC:-gcc}" -O1 -o server "$top/tests/search/surroundings/server.c"
cat >test.sh <<'END'
SIMRUN_NODE=db ./server 8001 &
SIMRUN_NODE=web ./server 8000 8001 &
sleep 1
for _ in 1 2 3; do
	sleep 1
	read -r -t 2 reply </dev/tcp/127.0.0.1/8000 && [[ $reply = *200* ]] || simrun fail 'a request failed'
done
END
mask '/^ *hint: /!d'
for node in web db; do piped simrun -fault "crash:node=$node,at=1500ms,downtime=5s" bash test.sh; done
piped simrun hunt -j 1 -runs 2 -shrink 0 -faults none -fault crash:node=web,at=1500ms,downtime=5s bash test.sh
