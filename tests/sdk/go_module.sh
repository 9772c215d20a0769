#!/usr/bin/env bash
# simrun sdk go
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../lib/command.sh"
out_file=$work/out
requires 'simrun sdk go' go
mkdir cmd
export GOPROXY=off GOFLAGS=-buildvcs=false

answers 129 'without a module' 'no go.mod' "$simrun" sdk go
answers 129 'another language' 'expected simrun sdk go' "$simrun" sdk cobol
answers 0 'help' '^usage' "$simrun" sdk go -h
echo nonsense >go.mod
answers 125 'a damaged go.mod' 'go mod edit failed' "$simrun" sdk go
printf 'module example.com/m\n\ngo 1.19\n' >go.mod
answers 125 'without go' 'go is not on the PATH' env PATH=/nonexistent "$simrun" sdk go
clean 'a refusal copies nothing' "$(find . -name third_party)"
mkdir -p third_party/simrun
touch third_party/simrun/mine
answers 125 "the user's directory is kept" 'is not the SDK' "$simrun" sdk go
rm third_party/simrun/mine

printf 'package main\n\nimport "simrun"\n\nfunc main() { simrun.Always(!simrun.Active(), "native") }\n' >cmd/main.go
answers 0 'adds the SDK from a subdirectory' '^added' env -C cmd "$simrun" sdk go
cp go.mod "$work/go.mod"
echo stale >third_party/simrun/wire.go
answers 0 'a second call' '^added' "$simrun" sdk go
clean 'it updates the copy and leaves go.mod alone' \
	"$(diff go.mod "$work/go.mod"; diff -x history -x '*_test.go' -x LICENSE "$top/sdk/go" third_party/simrun)"
clean 'both architectures make the same call' "$(diff third_party/simrun/call_linux_{amd64,arm64}.go)"
clean 'the module builds' "$(go mod tidy && go build -o program ./cmd)"
answers 1 'its property is checked' 'always "native" is false' "$simrun" ./program
done_testing
