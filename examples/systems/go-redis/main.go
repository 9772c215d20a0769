// The manual of PubSub.Channel: the client tests its connection with pings, and subscribes again after a minute
// without a reply. So a subscriber may miss messages, but receives new ones once Redis is reachable.
package main

import (
	"context"
	"os"
	"os/exec"
	"time"

	"github.com/redis/go-redis/v9"
)

var (
	client = redis.NewClient(&redis.Options{Addr: "127.0.0.1:6379"})
	ctx    = context.Background()
)

func simrun(args ...string) { _ = exec.Command("simrun", args...).Run() }

func subscribe() <-chan *redis.Message { return client.Subscribe(ctx, "news").Channel() }

// receives publishes the text repeatedly, until it arrives or the time is over.
func receives(messages <-chan *redis.Message, text string, within time.Duration) bool {
	for deadline := time.Now().Add(within); time.Now().Before(deadline); {
		client.Publish(ctx, "news", text)
		time.Sleep(2 * time.Second)
		for len(messages) > 0 {
			if (<-messages).Payload == text {
				return true
			}
		}
	}
	return false
}

func main() {
	messages := subscribe()
	if !receives(messages, "first", time.Minute) {
		simrun("inconclusive", "the subscription does not start")
		os.Exit(1)
	}
	simrun("setup-complete")
	for i := 0; i < 3; i++ {
		client.Publish(ctx, "news", "update")
		time.Sleep(4 * time.Second)
	}
	simrun("quiet", "1h")
	if receives(messages, "last", 3*time.Minute) {
		return
	}
	if receives(subscribe(), "last", time.Minute) {
		simrun("fail", "only a new subscription receives messages")
	} else {
		simrun("fail", "no subscription receives messages")
	}
	os.Exit(1)
}
