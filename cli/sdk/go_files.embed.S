/* The files of the Go SDK: NUL-terminated names and contents in turn, and then an empty name. */
	.macro embed directory, name
	.asciz "\name"
	.incbin "\directory/\name"
	.byte 0
	.endm

	.section .rodata
	.globl go_sdk_files
go_sdk_files:
	.irp name, go.mod, call_linux_amd64.go, call_linux_arm64.go, call_other.go, doc.go, history.go, listen_linux.go, listen_other.go, serve.go, simrun.go, wire.go
	embed "sdk/go", \name
	.endr
	embed ".", LICENSE
	.byte 0
	.section .note.GNU-stack,"",@progbits
