#!/usr/bin/env bash
# debian_source.sh SUITE PACKAGE VERSION: unpacks the upstream archive of a Debian source package into ./source.
# It uses package lists of its own, so that the host's stay as they are.
set -eu
apt=(apt-get -q -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/lists"
	-o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=)
mirror=$(apt-get indextargets --no-release-info | sed -n 's,^Repo-URI: \(.*/debian/\)$,\1,p' | head -n 1)
: "${mirror:?APT has no Debian mirror}"
echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" >sources.list
mkdir -p lists/partial source
"${apt[@]}" update
"${apt[@]}" source --download-only "$2"
tar -xf "$2_$3.orig.tar.gz" -C source --strip-components=1
rm -r lists
