#!/usr/bin/env bash
# shellcheck source=bench/pool/lib/build.bash
. ../lib/build.bash
npm install --silent --ignore-scripts --no-audit --omit optional --prefix "$out/1.3.1" antietcd@1.3.1 tinyraft@1.0.1 || exit 77
cp server.js "$out/1.3.1"
mkdir -p "$out"/data/{1,2,3}
