package simrun

// This file avoids the package net, which would make every program that uses the SDK link with the C library.

import (
	"fmt"
	"os"
	"syscall"
	"time"
)

const socketFlags = syscall.SOCK_CLOEXEC | syscall.SOCK_NONBLOCK

// Listen answers `simrun workload -targets tcp://HOST:PORT`. It returns only if it cannot listen. In a simulation it
// listens on every IPv4 address, and otherwise on 127.0.0.1.
//
// perform is as for Serve, but each connection calls it in a goroutine of its own, and the process outlives an error.
func Listen(port int, perform func(Request) (any, error)) error {
	return fmt.Errorf("simrun: listening on port %d: %w", port, listen(port, perform))
}

func listen(port int, perform func(Request) (any, error)) error {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|socketFlags, 0)
	if err != nil {
		return err
	}
	err = bindAndListen(fd, port)
	listener := os.NewFile(uintptr(fd), "listener")
	defer listener.Close()
	if err != nil {
		return err
	}
	poller, err := listener.SyscallConn()
	if err != nil {
		return err
	}
	return poller.Read(func(uintptr) (done bool) {
		acceptPending(fd, perform)
		return false
	})
}

func bindAndListen(fd, port int) error {
	address := syscall.SockaddrInet4{Port: port}
	if !Active() {
		address.Addr = [4]byte{127, 0, 0, 1}
	}
	if err := syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		return err
	}
	if err := syscall.Bind(fd, &address); err != nil {
		return err
	}
	return syscall.Listen(fd, syscall.SOMAXCONN)
}

func acceptPending(listener int, perform func(Request) (any, error)) {
	for {
		switch fd, _, err := syscall.Accept4(listener, socketFlags); err {
		case syscall.EAGAIN:
			return
		case nil:
			go func() {
				connection := os.NewFile(uintptr(fd), "connection")
				defer connection.Close()
				ServeStream(connection, connection, perform) // after an error the client reconnects
			}()
		default:
			time.Sleep(10 * time.Millisecond) // as after EMFILE, which a fault can cause
		}
	}
}
