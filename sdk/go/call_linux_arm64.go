// The files for amd64 and arm64 are equal. One file would need a new name, and would clash with the released one
// in a copy that is updated in place.

package simrun

import (
	"syscall"
	"unsafe"
)

func detect() bool { return findMark() }

func hypercall(msg []byte) (int64, uint64) {
	var reply uint64
	r, _, errno := syscall.Syscall6(callNumber, wireVersion, uintptr(unsafe.Pointer(&msg[0])), uintptr(len(msg)),
		uintptr(unsafe.Pointer(&reply)), unsafe.Sizeof(reply), 0)
	if errno != 0 {
		return -int64(errno), 0
	}
	return int64(r), reply
}
