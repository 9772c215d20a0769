# Removes what depends on the host's speed from the output of a run. tests/host/leaks/run.sh tests it.
s/, [0-9.]*m\{0,1\}s real//
/^simrun: runs are slow/d
# A slow host takes a computation for a busy wait.
/^simrun: seed [0-9]* restarts: a thread spins/d
/^simrun: a run used a busy-wait site/d
