#!/bin/sh
# A guest that retries an increment over TLS. It needs cert.pem and key.pem.
SIMRUN_NODE=db redis-server --hz 1 --protected-mode no --port 0 --tls-port 6379 --tls-cert-file cert.pem --tls-key-file key.pem \
	--tls-auth-clients no >/dev/null &
sleep 1
simrun setup-complete
until count=$(redis-cli --tls --insecure INCR orders); do sleep 1; done
[ "$count" = 1 ] || simrun fail 'the order is counted twice'
