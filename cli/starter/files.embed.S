/*
 * The files that simrun init writes. Each entry of starter_files has three NUL-terminated strings: the name of a
 * template, the name of a file, and its contents. An empty string ends the list.
 */
	.macro embed template, directory, name
	.asciz "\template"
	.asciz "\name"
	.incbin "\directory/\name"
	.byte 0
	.endm

	.section .rodata
	.globl starter_files
starter_files:
	.irp name, cluster.sh, example_server.py, http_client.py
	embed replicated, "cli/starter/replicated", \name
	.endr
	.irp name, test.sh, server.py
	embed embedded, "cli/starter/embedded", \name
	.endr
	.irp name, __init__.py, _control.py, _history.py, _properties.py, _serve.py, _wire.py
	embed embedded, "sdk/python/src", "simrun/\name"
	.endr
	.irp name, test.sh, worker.sh
	embed postgres, "cli/starter/postgres", \name
	embed redis, "cli/starter/redis", \name
	.endr
	.byte 0

	.globl starter_compose_test
starter_compose_test:
	.incbin "cli/starter/compose.sh"
	.byte 0
	.section .note.GNU-stack,"",@progbits
