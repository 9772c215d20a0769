# shellcheck shell=bash disable=SC2154,SC2016
# What is new in 0.5.0 opens in the present build: finds over TLS and with io_uring.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"
# shellcheck disable=SC2034 # for opens()
opened=

enter_with uring
gcc -g -D_GNU_SOURCE -pthread -o steps "$release/tests/faults/uring/steps.c" || exit 1
overtaken=(sh -c 'case $(SIMRUN_NODE=db ./steps write sync wait) in *a=4096*"file: -"*) exit 1 ;; esac')
hunted io_uring '.[1].faults | any(.kind == "power")' -j 1 "${overtaken[@]}"
opens io_uring
accepted io_uring 'known, in ' hunt -runs 6 -fault power:node=db,at=1s,policy=all-lost "${overtaken[@]}"

have TLS openssl redis-server redis-cli || return 0
enter_with tls
cp "$top/tests/network/tls/retry.sh" .
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db -keyout key.pem -out cert.pem 2>/dev/null
chmod 644 key.pem
retry=(-j 1 -dependency db -faults lost-message sh retry.sh)
hunted TLS '.[1].faults | tostring | test("text.*INCR")' "${retry[@]}"
opens TLS
accepted TLS 'known, in ' hunt -runs 6 "${retry[@]}"
