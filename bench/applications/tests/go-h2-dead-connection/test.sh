#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
make_certificate
SIMRUN_NODE=api ./app serve &
await_port 8443
SSL_CERT_FILE=cert.pem exec ./app call
