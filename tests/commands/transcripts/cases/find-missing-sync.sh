# shellcheck shell=bash
# A power loss in a single run, and its find with a verified fix, a source line and a scope.
cat >store.c <<'END'
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

int main(void)
{
	if (access("acknowledged", F_OK) == 0)
		return 0;
	int fd = open("row", O_WRONLY | O_CREAT, 0644);
	if (write(fd, "1\n", 2) != 2 || fsync(fd) || puts("saved") < 0 || fflush(stdout))
		return 1;
	return (int)sleep(5);
}
END
"${CC:-gcc}" -O0 -g -o store store.c
script test.sh <<'END'
SIMRUN_NODE=db ./store | { read -r line && : >acknowledged; cat; }
[ -e row ] || simrun fail 'a saved row is lost'
END
mask 's/-epoch [^ ]+/-epoch DATE/' 's/\([0-9]+ runs\)/(N runs)/' 's/[0-9]+(\.[0-9]+)? ?[mu]?s\b/TIME/g' '/^simrun: /d' '/^slow: /d'
piped simrun -sched fifo -disk posix -fault power:node=db,at=1s,downtime=1ms,policy=all-lost ./test.sh
piped simrun shrink seed-1
piped simrun shrink seed-1
