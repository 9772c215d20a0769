// The server of slots.c in Go, with the same modes and protocol.
package main

import (
	"bytes"
	"errors"
	"io"
	"log"
	"net"
	"os"
	"time"
)

const pageSize = 4096

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func offsetOf(key byte) int64 {
	return int64(key-'a') * pageSize
}

func hasKey(file *os.File, key byte) bool {
	page := make([]byte, pageSize)
	_, err := file.ReadAt(page, offsetOf(key))
	if errors.Is(err, io.EOF) {
		return false
	}
	check(err)
	return page[0] == key && page[pageSize-1] == key
}

func storeKey(file *os.File, key byte) {
	_, err := file.WriteAt(bytes.Repeat([]byte{key}, pageSize), offsetOf(key))
	check(err)
	err = file.Sync()
	if err != nil && os.Args[1] == "again" {
		err = file.Sync()
	}
	check(err)
}

func serve(file *os.File, client net.Conn) {
	defer client.Close()
	check(client.SetDeadline(time.Now().Add(time.Second)))
	request := make([]byte, 2)
	if _, err := io.ReadFull(client, request); err != nil {
		return
	}
	if request[0] == '+' && !hasKey(file, request[1]) {
		storeKey(file, request[1])
	}
	reply := "n"
	if hasKey(file, request[1]) {
		reply = "y"
	}
	_, _ = io.WriteString(client, reply) // the client retries if it gets no reply
}

func main() {
	file, err := os.OpenFile("pages", os.O_RDWR|os.O_CREATE, 0o644)
	check(err)
	check(file.Sync())
	dir, err := os.Open(".")
	check(err)
	check(dir.Sync())
	listener, err := net.Listen("tcp", "127.0.0.1:7000")
	check(err)
	for {
		client, err := listener.Accept()
		check(err)
		serve(file, client)
	}
}
