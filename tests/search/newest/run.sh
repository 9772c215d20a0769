#!/usr/bin/env bash
# The tests of simrun flaky's adapters, with the newest release of a runner in place of the installed or pinned one.
#
#   run.sh jest|vitest|mocha|pytest|django|googletest|maven
#
# The runners come from npm, PyPI and Maven Central, and GoogleTest from conda-forge, with micromamba. The runners that
# are part of a toolchain have no test here, because the other suites already use the newest toolchains.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out time_limit=1200
prefix=$work/newest
PATH=$prefix/venv/bin:$prefix/node_modules/.bin:$PATH
runner=${1:?usage: run.sh RUNNER}

# An older release on the PATH must not stand in for one that could not be installed.
prepare() { # COMMAND...
	capture "$@" && return
	not_ok "$runner: $*" "$(show "$out_file")"
	done_testing
}

python_packages() { # PACKAGE...
	requires "$runner" python3
	prepare python3 -m venv "$prefix/venv"
	prepare "$prefix/venv/bin/pip" install "$@"
	hash -r
}

version() { # COMMAND...
	prepare "$@"
	echo "# $*: $(head -1 "$out_file")"
}

# One result for the other suite, in which no test may be skipped.
suite() { # NAME PART...
	if "$top/tests/search/$1/run.sh" "${@:2}" >"$out_file" 2>&1 && ! grep -qi '^ok.*# skip' "$out_file"; then
		ok "the newest $runner: $*"
	else
		not_ok "the newest $runner: $*" "$(cat "$out_file")"
	fi
}

short=$runner long=$runner # the parts of the suites runners and flaky
mkdir "$prefix"
case $runner in
jest | vitest | mocha)
	requires "$runner" npm
	prepare npm install --prefix "$prefix" --ignore-scripts --no-audit --no-fund "$runner@latest"
	version "$runner" --version
	long=
	;;
pytest) python_packages pytest pytest-rerunfailures && version pytest --version && short=reruns ;;
django) python_packages django && version python3 -m django --version && long= ;;
googletest)
	requires "$runner" micromamba
	prepare micromamba create -q -y -p "$prefix/conda" --override-channels -c conda-forge gtest
	export CPATH=$prefix/conda/include LIBRARY_PATH=$prefix/conda/lib LD_RUN_PATH=$prefix/conda/lib
	short=
	;;
maven)
	requires "$runner" mvn && version mvn --version
	prepare mvn -B help:describe -Dminimal -Dplugin=org.apache.maven.plugins:maven-surefire-plugin
	SUREFIRE_VERSION=$(sed -n 's/^Version: //p' "$out_file")
	echo "# Surefire ${SUREFIRE_VERSION:?}"
	export JUPITER_VERSION=RELEASE SUREFIRE_VERSION
	short=junit5 long=
	;;
*) not_ok "$runner" 'no such runner' && done_testing ;;
esac
[ -z "$short" ] || suite runners "$short"
[ -z "$long" ] || suite flaky "$long"
done_testing
