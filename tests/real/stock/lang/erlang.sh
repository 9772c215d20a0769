#!/usr/bin/env bash
# The machine of Erlang: schedulers that spin before they sleep, timers, a hundred processes of its own that answer.
# needs: erl
# soak: nothing of it is in a plain Debian
set -e
HOME=$(mktemp -d)
export HOME
erl -noshell -eval 'P = self(),
	[spawn(fun() -> timer:sleep(rand:uniform(20)), P ! {done, N} end) || N <- lists:seq(1, 100)],
	5050 = lists:sum([receive {done, N} -> N end || _ <- lists:seq(1, 100)]),
	io:format("answered at ~p~n", [erlang:system_time()]), halt().'
rm -rf "$HOME"
