# shellcheck shell=bash
# A pass names the failure that it has excused, and its last line counts it.
script db.sh <<'END'
sleep 1
echo record >>log || exit 1
sleep 9
END
script test.sh <<'END'
SIMRUN_NODE=db ./db.sh &
sleep 3
simrun quiet 1h
sleep 20
END
mask 's/output: db \| .*/output: db | LAST LINE/' 's/in run [0-9]+,/in run N,/'
piped simrun hunt -runs 2 -faults none -fault disk-error:node=db,call=write,path=log,when=1,then=restart ./test.sh
