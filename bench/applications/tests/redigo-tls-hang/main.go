// With timeouts for connecting, reading and writing, no request hangs.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"time"

	"github.com/gomodule/redigo/redis"
)

const timeout = 2 * time.Second

func countVisit(pool *redis.Pool, done chan<- struct{}) {
	defer close(done)
	conn := pool.Get()
	defer conn.Close()
	if _, err := conn.Do("INCR", "visits"); err != nil {
		fmt.Println(err)
	}
}

// await counts single seconds, so that a stall of this process is not taken for a hang.
func await(done <-chan struct{}) {
	for i := 0; i < 20; i++ {
		select {
		case <-done:
			return
		case <-time.After(time.Second):
		}
	}
	fail("a request hangs despite its timeouts")
}

func main() {
	cert, err := os.ReadFile("cert.pem")
	must(err)
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(cert)
	pool := &redis.Pool{MaxIdle: 3, Dial: func() (redis.Conn, error) {
		return redis.Dial("tcp", "127.0.0.1:6380", redis.DialUseTLS(true), redis.DialTLSConfig(config),
			redis.DialConnectTimeout(timeout), redis.DialReadTimeout(timeout), redis.DialWriteTimeout(timeout))
	}}
	simrun("setup-complete")
	for i := 0; i < 10; i++ {
		done := make(chan struct{})
		go countVisit(pool, done)
		await(done)
		time.Sleep(time.Second)
	}
}
