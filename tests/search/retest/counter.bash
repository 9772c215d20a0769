# shellcheck shell=bash
# A node that updates a file in place: a crash during the update leaves it empty. The driver checks what it finds after a restart.
write_server() { # SECONDS_BEFORE_THE_UPDATE FILE_TO_WRITE
	cat >server.sh <<END
[ -e value ] && exit
echo 1 >$2
[ $2 = value ] || mv $2 value
sleep $1
{ sleep 0.5; echo 2; } >$2
[ $2 = value ] || mv $2 value
sleep 0.5
END
}
buggy() { write_server 0.5 value; }
fake_fix() { write_server 1.5 value; }
real_fix() { write_server 1.5 value.new; }

cat >test.sh <<'END'
SIMRUN_NODE=n1 sh ./server.sh
[ -s value ] || [ ! -e value ] || simrun fail 'the value is lost'
END
# shellcheck disable=SC2034 # the suites use it
crash=(-fault 'crash:id=c,node=n1,at=0.7s,downtime=10ms')
