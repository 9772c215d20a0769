# shellcheck shell=bash
# The cause of a leak, and the warning about a client that only waits out a silent connection.
# shellcheck disable=SC2154 # command.sh sets $top
"${CC:-gcc}" -g -o client "$top/tests/faults/leftovers/client.c"
script leak.sh <<'END'
SIMRUN_NODE=db ./client server &
sleep 0.5
SIMRUN_NODE=app ./client leaks &
sleep 40
END
cat >silent.sh <<'END'
trap '' PIPE
SIMRUN_NODE=db ./client server &
sleep 0.5
until (exec 3<>/dev/tcp/127.0.0.1/8000 && echo -n x >&3 && read -r -n 1 ${1:+-t $1} <&3) 2>/dev/null; do sleep 1; done
END
mask '/^ *(cause|warning):/!d' '/writes may be untested/d'
resets=()
for at in 3 6 9; do resets+=(-fault "reset:nodes=app+db,at=${at}200ms,for=1ms"); done
piped simrun "${resets[@]}" ./leak.sh
silence=(simrun hunt -j 1 -seed 1 -runs 2 -faults none -fault 'silence:data=x,for=15m,lasts=beyond-quiet')
piped "${silence[@]}" bash silent.sh
piped "${silence[@]}" bash silent.sh 5
