# shellcheck shell=bash disable=SC2154
# A release's finds in Java and Python code, and those that need a slow machine, open in the present build.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"
hooked='.[0].config | (.switches | length > 0) and .runtime_hooks'

enter_with java
javac -d . "$(tests_of threads/java)"/races/{CheckAct,Race}.java || exit 1
recorded 'Java with default options' 'length == 1' java CheckAct
hunted 'a race in Java' "$hooked" java CheckAct
opens 'a race in Java'

enter_with python
cp "$(tests_of threads/python)"/races/{check_act,race}.py . || exit 1
hunted 'a race in Python' "$hooked" /usr/bin/python3 check_act.py
opens 'a race in Python'

enter_with stall
gcc -g -pthread -o late "$(tests_of threads/stalls)/late.c" || exit 1
hunted 'a slow machine' '.[0].config.switches | tostring | contains("stall")' ./late sleep 145
opens 'a slow machine'
accepted 'a slow machine' 'known, in ' hunt -runs 40 ./late sleep 145
