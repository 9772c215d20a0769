// Package kv has the protocol and the clients of the two key-value stores. A request is the line "put ID KEY" or
// "get ID KEY", where ID is CLIENT-NUMBER and is also the value of a put. The reply is "ok VALUE", or "no" if the request
// has had no effect.
package kv

import (
	"bufio"
	"flag"
	"fmt"
	"math/rand"
	"net"
	"strings"
	"sync"
	"time"

	"simrun"
)

const (
	port    = ":7000"
	timeout = 250 * time.Millisecond
)

// Request is one line of a client.
type Request struct{ Verb, ID, Key string }

// Parse is the inverse of String.
func Parse(line string) Request {
	words := strings.Fields(line)
	return Request{words[0], words[1], words[2]}
}

func (r Request) String() string { return r.Verb + " " + r.ID + " " + r.Key }

// Must panics after an error, which fails the run.
func Must(err error) {
	if err != nil {
		panic(err)
	}
}

// Serve answers requests for ever. An empty answer closes the connection.
func Serve(answer func(Request) string) {
	listener, err := net.Listen("tcp4", port)
	Must(err)
	for {
		connection, err := listener.Accept()
		if err != nil {
			continue
		}
		go func() {
			defer connection.Close()
			for lines := bufio.NewReader(connection); ; {
				line, err := lines.ReadString('\n')
				if err != nil {
					return
				}
				reply := answer(Parse(line))
				if reply == "" {
					return
				}
				fmt.Fprintln(connection, reply)
			}
		}()
	}
}

type client struct {
	number, requests int
	server           int // from 0
	connection       net.Conn
	replies          *bufio.Reader
}

// try makes one request, records it in the history, and reports whether it has succeeded.
func (c *client) try(verb string, key int) bool {
	if c.connection == nil {
		connection, err := net.DialTimeout("tcp4", fmt.Sprint("10.0.0.", c.server+1, port), timeout)
		if err != nil {
			return false
		}
		c.connection, c.replies = connection, bufio.NewReader(connection)
	}
	c.requests++
	request := Request{verb, fmt.Sprint(c.number, "-", c.requests), fmt.Sprint("k", key)}
	var value any
	if verb == "put" {
		value = request.ID
	}
	operation := simrun.Invoke(c.number, verb, request.Key, value)
	c.connection.SetDeadline(time.Now().Add(timeout))
	fmt.Fprintln(c.connection, request)
	reply, err := c.replies.ReadString('\n')
	if err == nil && strings.HasPrefix(reply, "ok") {
		operation.Ok(strings.TrimSpace(reply[2:]))
		return true
	}
	if err == nil {
		operation.Failed()
	} else {
		operation.Unknown()
	}
	c.connection.Close()
	c.connection = nil
	return false
}

func (c *client) insist(verb string, key int) {
	for pause := 50 * time.Millisecond; !c.try(verb, key); pause += pause / 2 {
		time.Sleep(pause)
	}
}

// Clients runs the workload. With -final it instead writes once and reads every key, through each server.
func Clients(arguments []string) {
	flags := flag.NewFlagSet("clients", flag.ExitOnError)
	servers := flags.Int("servers", 1, "the number of servers, from 10.0.0.1 on")
	clients := flags.Int("clients", 2, "the number of clients")
	keys := flags.Int("keys", 2, "the number of keys")
	operations := flags.Int("operations", 10, "for each client")
	writes := flags.Int("writes", 60, "their percentage")
	pause := flags.Duration("pause", 50*time.Millisecond, "the mean time between two operations of a client")
	final := flags.Bool("final", false, "check the servers after the faults")
	Must(flags.Parse(arguments))
	if *final {
		for server := 0; server < *servers; server++ {
			c := client{number: 100 + server, server: server}
			for key := 0; key < *keys; key++ {
				c.insist("get", key)
			}
			c.insist("put", *keys)
		}
		return
	}
	(&client{number: 99}).insist("get", 0)
	simrun.SetupComplete()
	var running sync.WaitGroup
	for number := 0; number < *clients; number++ {
		running.Add(1)
		go func(c client, random *rand.Rand) {
			defer running.Done()
			for i := 0; i < *operations; i++ {
				verb := "get"
				if random.Intn(100) < *writes {
					verb = "put"
				}
				if !c.try(verb, random.Intn(*keys)) {
					c.server = (c.server + 1) % *servers
					time.Sleep(timeout / 5)
				}
				time.Sleep(time.Duration(random.Int63n(2 * int64(*pause))))
			}
		}(client{number: number, server: number % *servers}, rand.New(rand.NewSource(int64(simrun.Random()))))
	}
	running.Wait()
}
