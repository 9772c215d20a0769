#!/usr/bin/env bash
# A terminal multiplexer: its server, shells on its terminals, a window that is resized, keys that interrupt.
# needs: tmux
set -e; d=$(mktemp -d); cd $d; unset TMUX
t() { tmux -f /dev/null -S $d/s "$@"; }
seen() { for _ in $(seq 50); do t capture-pane -p -t a | grep -q "$1" && return; sleep 0.1; done; t capture-pane -p -t a; return 1; }
t new-session -d -s a -x 80 -y 24 'PS1="ready " exec sh'
seen ready; t send-keys -t a 'echo sum $((20 + 22)); stty size' Enter; seen '^sum 42'; seen '^24 80'
t resize-window -t a -x 100 -y 30; t send-keys -t a 'stty size' Enter; seen '^30 100'
# What is typed before the shell has its prompt out stands behind it.
t send-keys -t a 'sleep 1000; echo over' Enter; sleep 0.5; t send-keys -t a C-c; t send-keys -t a 'echo again' Enter; seen '^\(ready \)*again'
t split-window -t a 'echo below; exec sleep 100'; test "$(t list-panes -t a | wc -l)" = 2
t kill-server; rm -rf $d
