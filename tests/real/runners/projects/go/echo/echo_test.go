package echo

import (
	"io"
	"net"
	"os"
	"testing"
	"time"
)

func send(addr string, b byte) {
	c, err := net.Dial("tcp", addr)
	if err != nil {
		panic(err)
	}
	defer c.Close()
	if _, err := c.Write([]byte{b}); err != nil {
		panic(err)
	}
}

// Two clients send one byte each. If the file ../flaky exists, the test wrongly expects them in order.
func TestTwoClients(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	t.Log("listening on", l.Addr())
	time.Sleep(time.Second)
	go send(l.Addr().String(), 'a')
	go send(l.Addr().String(), 'b')
	got := ""
	for len(got) < 2 {
		c, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(c)
		if err != nil {
			t.Fatal(err)
		}
		got += string(b)
		c.Close()
	}
	_, noFlaky := os.Stat("../flaky")
	if got != "ab" && (noFlaky == nil || got != "ba") {
		t.Fatalf("unexpected order %s", got)
	}
}
