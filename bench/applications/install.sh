#!/usr/bin/env bash
# Installs packages into the current directory, and builds the test there. Exits with 77 if a tool is missing.
#
#   install.sh python|javascript|go|java [PACKAGE...]
#   install.sh postgres                    makes an empty cluster in pgdata
#
# go vet and javac's lint run here, because they need the packages.
set -eu

skip() {
	echo "install.sh: needs $1" >&2
	exit 77
}

need() {
	local program
	for program; do command -v "$program" >/dev/null || skip "$program"; done
}

print_pom() { # GROUP:ARTIFACT:VERSION...
	echo '<project><modelVersion>4.0.0</modelVersion>'
	echo '<groupId>bench</groupId><artifactId>app</artifactId><version>1</version><dependencies>'
	printf '%s\n' "$@" | while IFS=: read -r group artifact version; do
		echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version></dependency>"
	done
	echo '</dependencies></project>'
}

kind=$1
shift
case $kind in
python)
	need /usr/bin/python3 # the one on the guests' PATH
	/usr/bin/python3 -m pip install -q --disable-pip-version-check --root-user-action ignore --target lib "$@"
	;;
javascript)
	need node npm
	[ $# = 0 ] || npm install --prefix . --loglevel error --no-audit --no-fund --ignore-scripts --save-exact "$@"
	;;
go)
	need go
	export CGO_ENABLED=0 GOFLAGS='-mod=mod -buildvcs=false'
	go mod init app
	wanted=go$(go list -m -f '{{.GoVersion}}' "$1")
	printf '%s\n' "$wanted" "$(go env GOVERSION)" | sort -CV || skip "$wanted"
	go get "$@"
	go build -o app .
	go vet .
	;;
java)
	need mvn /usr/bin/javac # the JDK on the guests' PATH, which cannot load the classes of a newer one
	print_pom "$@" >pom.xml
	MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn -B -q dependency:copy-dependencies -DoutputDirectory=lib
	/usr/bin/javac -J-XX:TieredStopAtLevel=1 -Xlint:all,-path -Werror -cp 'lib/*' ./*.java
	;;
postgres)
	versions=(/usr/lib/postgresql/*)
	need "${versions[-1]}/bin/initdb"
	# initdb refuses root, and the user postgres may be unable to reach this directory.
	data=$(mktemp -d -p /tmp) as=()
	trap 'rm -rf "$data"' EXIT
	if [ $EUID = 0 ]; then
		chown postgres "$data"
		as=(setpriv --reuid postgres --regid postgres --clear-groups)
	fi
	(cd / && "${as[@]}" "${versions[-1]}/bin/initdb" -D "$data" -U postgres -A trust -E UTF8 --no-locale -N >/dev/null)
	mv "$data" pgdata
	;;
*)
	echo "install.sh: unknown language '$kind'" >&2
	exit 2
	;;
esac
