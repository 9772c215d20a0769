// An application that uses Redis through the pool of go-redis. Any call may fail, but none may return a wrong result,
// panic or hang. Once Redis is reachable again, the whole pool and the subscription must work, and nothing may be leaked.
package main

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
	"simrun"
)

const (
	workers  = 3
	poolSize = 2
	rounds   = 2
	timeout  = 200 * time.Millisecond
	patience = 20 // attempts after the faults
)

var (
	background = context.Background()
	sockets    atomic.Int32
	increment  = redis.NewScript(`return redis.call("incr", KEYS[1])`)
)

type countedConn struct {
	*net.TCPConn
	once sync.Once
}

func (c *countedConn) Close() error {
	c.once.Do(func() { sockets.Add(-1) })
	return c.TCPConn.Close()
}

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	connection, err := (&net.Dialer{Timeout: timeout, KeepAlive: -1}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	sockets.Add(1)
	return &countedConn{TCPConn: connection.(*net.TCPConn)}, nil
}

// A worker has keys of its own. Its counter only grows, because a request that has timed out can still arrive.
type worker struct {
	client       *redis.Client
	name         string
	count, calls int64
}

func (w *worker) token() string {
	w.calls++
	return fmt.Sprint(w.name, "-", w.calls)
}

func (w *worker) counted(count int64, err error) error {
	if err == nil {
		simrun.Assert(count > w.count, "an acknowledged increment is lost")
		w.count = count
	}
	return err
}

func echoed(command *redis.StringCmd, token string) error {
	simrun.Assert(command.Err() != nil || command.Val() == token, "a command has a wrong reply")
	return command.Err()
}

func (w *worker) single() error {
	token := w.token()
	if err := echoed(w.client.Echo(background, token), token); err != nil {
		return err
	}
	return w.counted(w.client.Incr(background, w.name).Result())
}

func (w *worker) script() error {
	return w.counted(increment.Run(background, w.client, []string{w.name}).Int64())
}

func (w *worker) batch(pipe redis.Pipeliner) error {
	token := w.token()
	count, echo := pipe.Incr(background, w.name), pipe.Echo(background, token)
	_, err := pipe.Exec(background)
	simrun.Assert(err != nil || count.Err() == nil && echo.Err() == nil, "a pipeline hides an error")
	if err != nil {
		return err
	}
	echoed(echo, token)
	return w.counted(count.Result())
}

func (w *worker) watched() error {
	return w.client.Watch(background, func(tx *redis.Tx) error {
		text, err := tx.Get(background, w.name).Result()
		if err != nil && err != redis.Nil {
			return err
		}
		count, _ := strconv.ParseInt(text, 10, 64)
		simrun.Assert(count >= w.count, "a read lacks an acknowledged increment")
		return w.batch(tx.TxPipeline())
	}, w.name)
}

func (w *worker) hurried() error {
	ctx, cancel := context.WithTimeout(background, timeout/4)
	defer cancel()
	token := w.token()
	return echoed(w.client.Echo(ctx, token), token)
}

func (w *worker) operations() []func() error {
	pipeline := func() error { return w.batch(w.client.Pipeline()) }
	transaction := func() error { return w.batch(w.client.TxPipeline()) }
	return []func() error{w.single, pipeline, w.hurried, transaction, w.script, w.watched}
}

func eventually(failure string, holds func() bool) {
	for attempt := 0; !holds(); attempt++ {
		simrun.Assert(attempt < patience, failure)
		time.Sleep(time.Duration(attempt+1) * timeout)
	}
}

func checkRecovery(client *redis.Client, team []*worker, messages <-chan *redis.Message) {
	for _, w := range team {
		eventually("the client does not recover", func() bool { return w.watched() == nil })
	}
	eventually("the pool has lost a slot", func() bool {
		for i := 0; i < poolSize; i++ {
			connection := client.Conn()
			defer connection.Close()
			if connection.Ping(background).Err() != nil {
				return false
			}
		}
		return true
	})
	eventually("the subscription does not recover", func() bool {
		client.Publish(background, "news", "hello")
		select {
		case message, ok := <-messages:
			simrun.Assert(ok && message.Payload == "hello", "the subscription has a wrong message")
			return true
		case <-time.After(timeout):
			return false
		}
	})
}

type silence struct{}

func (silence) Printf(context.Context, string, ...any) {}

func main() {
	redis.SetLogger(silence{})
	client := redis.NewClient(&redis.Options{
		Addr: "10.0.0.1:6379", DB: 1, Dialer: dial, PoolSize: poolSize, MaxRetries: 1,
		ReadTimeout: timeout, PoolTimeout: timeout, ContextTimeoutEnabled: true,
	})
	eventually("Redis does not start", func() bool { return client.Ping(background).Err() == nil })
	simrun.SetupComplete()
	subscription := client.Subscribe(background, "news")
	messages := subscription.Channel()
	var team []*worker
	var running sync.WaitGroup
	for number := 0; number < workers; number++ {
		w := &worker{client: client, name: fmt.Sprint("worker", number)}
		team = append(team, w)
		running.Add(1)
		go func(first int) {
			defer running.Done()
			operations := w.operations()
			for i := 0; i < rounds*len(operations); i++ {
				if err := operations[(first+i)%len(operations)](); err != nil {
					fmt.Println(w.name, err)
				}
				time.Sleep(timeout / 2)
			}
		}(2 * number)
	}
	running.Wait()
	simrun.QuietFor(time.Hour)
	checkRecovery(client, team, messages)
	subscription.Close()
	client.Close()
	eventually("a connection is leaked", func() bool { return sockets.Load() == 0 })
}
