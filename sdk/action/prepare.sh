#!/usr/bin/env bash
# Builds simrun unless it is on the PATH, and lets it create user namespaces if the job may (docs/reference/hosts.md).
set -euo pipefail

if ! command -v simrun >/dev/null; then
	source_tree=$(realpath "$GITHUB_ACTION_PATH/../..")
	if [ ! -x "$source_tree/tools/install-deps.sh" ]; then
		echo "::error::simrun is not on the PATH, and this copy of the action has no sources; install simrun in an earlier step"
		exit 1
	fi
	"$source_tree/tools/install-deps.sh" build
	make -s -C "$source_tree" -j "$(nproc)"
	bin=$RUNNER_TEMP/simrun-bin
	install -D "$source_tree/simrun" "$bin/simrun"
	echo "$bin" >>"$GITHUB_PATH"
	PATH=$bin:$PATH
fi

# A hosted runner is discarded after the job. The settings of a self-hosted one are its owner's decision.
restriction=kernel.apparmor_restrict_unprivileged_userns
if [ "${RUNNER_ENVIRONMENT-}" = github-hosted ] && [ "$(id -u)" != 0 ] &&
	[ "$(sysctl -n "$restriction" 2>/dev/null)" = 1 ]; then
	sudo -n sysctl "$restriction=0" || echo "::notice::cannot allow user namespaces without sudo; simrun uses its plain sandbox"
fi
simrun doctor
