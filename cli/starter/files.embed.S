/* The scripts that simrun init writes, as NUL-terminated strings. */
	.macro embed symbol, name
	.globl \symbol
\symbol:
	.incbin "cli/starter/\name"
	.byte 0
	.endm

	.section .rodata
	embed starter_cluster, cluster.sh
	embed starter_client, http_client.py
	.section .note.GNU-stack,"",@progbits
