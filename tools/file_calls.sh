#!/usr/bin/env bash
# Fails if code of the supervisor names or changes a file without tracer/sandbox/files.h. In the plain sandbox such a call
# would reach the host's file. tools/file_calls.txt lists the exceptions. The build runs this before it links simrun.
#
#   tools/file_calls.sh OBJECT...
set -euo pipefail

# open can create and truncate, so it counts as a change.
changes='f?open|openat2?|freopen|creat|mk(dir|nod|fifo)(at)?|mk[a-z]*temps?|(sym|un)?link(at)?|rmdir|remove|rename(at2?)?'
changes+='|[fl]?ch(mod|own)(at2?)?|[fl]?utime(s|ns)?(at)?|truncate|[fl]?(set|remove)xattr(at)?'
changes+='|whole_file_(write|replace)|remove_tree_at|reopen_fd|substitute_(create|fill|finish)'
reads='[fl]?stat|(new)?fstatat|statx|e?access|faccessat2?|readlink(at)?|realpath|getcwd|(fd)?opendir|scandir(at)?|nftw|glob'
reads+='|fts_open|[fl]?(get|list)xattr|whole_file_read|vdir_read|path_of_fd|open_below|mount_id_at|(find|check)_program'

calls() { # OBJECT...: prints "SOURCE FUNCTION"
	"${NM:-nm}" -Au "$@" | sed -E 's|^[^:]*/(tracer/[^:]*)\.o:.* _*|\1.c |; s/(64)?(_2|_chk)?$//'
	grep -rEo --include='*.c' 'syscall\(SYS_\w+' tracer | sed 's/:syscall(SYS_/ /'
}

calls "$@" | awk -v changes="^($changes)\$" -v reads="^($reads)\$" '
	NR == FNR { if (/^[^#]/) may["^tracer/" $1] = "^(" ($2 == "all" ? ".*" : $2) ")$"; next }
	$2 ~ changes || $2 ~ reads {
		for (source in may)
			if ($1 ~ source && ($2 ~ may[source] || ($2 ~ reads && "reads" ~ may[source])))
				next
		print $1 " calls " $2 "; use tracer/sandbox/files.h"
		failed = 1
	}
	END { exit failed }' "$(dirname "$0")/file_calls.txt" - >&2
