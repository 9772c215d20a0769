# shellcheck shell=bash disable=SC2154
# interface.txt lists the present build's commands, options and MCP tools, so that a break shows in a diff.
enter interface
"$here/list_interface.py" "$simrun" >present.txt
clean 'the list is current; to rewrite it: tests/compat/list_interface.py ./simrun >tests/compat/interface.txt' \
	"$(diff "$here/interface.txt" present.txt)"
