#!/usr/bin/env bash
# Prints the version of glibc that the ELF files need. Fails, and names the symbols, if that is later than LIMIT.
#
#   packaging/needed_glibc.sh LIMIT FILE...
set -euo pipefail
[[ ${1-} =~ ^2\.[0-9]+$ && $# -gt 1 ]] || { echo "${0##*/}: expected a version such as 2.34, and files" >&2 && exit 2; }

# The loader checks the version references, even those that no symbol uses.
LC_ALL=C objdump -pT "${@:2}" | awk -v limit="${1#2.}" '
	function need(version, what,    part) {
		split(version, part, ".")
		if (part[2] + 0 > newest) newest = part[2] + 0
		if (part[2] + 0 > limit) late[file " needs glibc 2." part[2]] = late[file " needs glibc 2." part[2]] what
	}
	/: +file format / { file = $0; sub(/: +file format .*/, "", file); sub(/.*\//, "", file) }
	$1 ~ /^0x/ && $NF ~ /^GLIBC_2\./ { need($NF, "") }
	$1 ~ /^0x/ && $NF == "GLIBC_ABI_DT_RELR" { need("2.36", " DT_RELR") }
	match($0, /\(GLIBC_2\.[0-9]+/) { need(substr($0, RSTART, RLENGTH), " " $NF) }
	END {
		for (line in late) {
			failed = 1
			n = split(late[line], symbols, " ")
			if (!n) print line | "sort >&2"
			for (i = 1; i <= n; i++) print line " for " symbols[i] | "sort >&2"
		}
		print "2." newest
		exit failed
	}'
