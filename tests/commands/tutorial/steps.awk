# Splits a guide into files in the directory `out`, one set for each sh block:
#   NN.sh the commands, NN.name the heading, NN.status the exit status, NN.expect the patterns,
#   NN.gdb the standard input, NN.text the output that the page shows
# The comments before a block give its exit status (default 0), and patterns that must match both its real output and
# the text block after it.

function file(suffix) {
	return sprintf("%s/%02d.%s", out, step, suffix)
}

kind && /^```$/ { kind = ""; next }
kind { print >file(kind); next }

/^## / { heading = substr($0, 4) }
/^<!-- exit [0-9]+ -->$/ { status = $3; next }
/^<!-- expect .* -->$/ { patterns = patterns substr($0, 13, length($0) - 16) "\n"; next }
/^<!-- *(exit|expect)/ {
	print FILENAME ":" FNR ": expected <!-- exit NUMBER --> or <!-- expect PATTERN -->" >"/dev/stderr"
	exit 1
}

/^```/ {
	kind = substr($0, 4)
	if (kind !~ /^(sh|gdb|text)$/) {
		print FILENAME ":" FNR ": expected a block of sh, gdb or text" >"/dev/stderr"
		exit 1
	}
	if (kind != "sh")
		next
	step++
	print heading " (line " FNR ")" >file("name")
	print status + 0 >file("status")
	printf "%s", patterns >file("expect")
	printf "" >file("gdb")
	printf "" >file("text")
	status = patterns = ""
}
