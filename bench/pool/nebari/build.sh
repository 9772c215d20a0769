#!/usr/bin/env bash
# shellcheck source=bench/pool/lib/build.bash
. ../lib/build.bash
CARGO_TARGET_DIR=$cache/cargo ../../../examples/lib/build_rust.sh server.rs "$out/server-0.5.5" nebari@0.5.5 json@0.12.4
