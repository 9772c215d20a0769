// The server of server.c in Go, with a goroutine for each connection.
package main

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"sync"
)

var (
	total int64
	lock  sync.Mutex
)

func add(amount int64) int64 {
	lock.Lock()
	total += amount // add: store
	sum := total
	lock.Unlock()
	return sum
}

func handle(conn net.Conn) {
	defer conn.Close()
	var amount int64
	if binary.Read(conn, binary.LittleEndian, &amount) == nil {
		fmt.Fprintln(conn, add(amount))
	}
}

func main() {
	listener, err := net.Listen("tcp", "127.0.0.1:"+os.Args[1])
	for err == nil {
		var conn net.Conn
		if conn, err = listener.Accept(); err == nil {
			go handle(conn)
		}
	}
	os.Exit(1)
}
