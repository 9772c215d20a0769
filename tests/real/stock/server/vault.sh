#!/usr/bin/env bash
# A secret is kept, and read back by its version.
# needs: vault
# soak: it is not in Debian
set -e
HOME=$(mktemp -d)
export HOME VAULT_ADDR=http://127.0.0.1:8200 VAULT_TOKEN=root
SIMRUN_NODE=vault vault server -dev -dev-root-token-id=root >"$HOME/log" 2>&1 &
for ((i = 0; i < 50; i++)); do vault status >/dev/null 2>&1 && break; sleep 0.2; done
vault kv put secret/a b=c >/dev/null
[ "$(vault kv get -field=b -version=1 secret/a)" = c ]
kill %1
wait
rm -rf "$HOME"
