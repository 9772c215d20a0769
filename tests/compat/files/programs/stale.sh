#!/bin/sh
# Records a history with a stale read.
simrun op ok "$(simrun op invoke 1 put k old)"
simrun op ok "$(simrun op invoke 1 put k new)"
simrun op ok "$(simrun op invoke 2 get k)" old
