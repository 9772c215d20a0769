// README, "Features": each task is executed at least once, and the tasks of a crashed worker are recovered.
// The tasks are plain, retried, scheduled and aggregated ones. With the argument "worker", the program is the worker.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

var (
	server = asynq.RedisClientOpt{Addr: "127.0.0.1:6379"}
	store  = server.MakeRedisClient().(redis.UniversalClient)
	ctx    = context.Background()
)

func simrun(args ...string) { _ = exec.Command("simrun", args...).Run() }

func fail(message string) {
	simrun("fail", message)
	os.Exit(1)
}

// The payload has the names of the tasks that it stands for.
func handle(ctx context.Context, task *asynq.Task) error {
	time.Sleep(200 * time.Millisecond)
	names := strings.Fields(string(task.Payload()))
	if retries, _ := asynq.GetRetryCount(ctx); retries == 0 && names[0] == "retried" {
		return errors.New("the first attempt fails")
	}
	return store.SAdd(ctx, "done", names).Err()
}

func aggregate(_ string, tasks []*asynq.Task) *asynq.Task {
	var names [][]byte
	for _, task := range tasks {
		names = append(names, task.Payload())
	}
	return asynq.NewTask("work", bytes.Join(names, []byte(" ")))
}

func worker() error {
	return asynq.NewServer(server, asynq.Config{
		Concurrency:      2,
		RetryDelayFunc:   func(int, error, *asynq.Task) time.Duration { return time.Second },
		GroupAggregator:  asynq.GroupAggregatorFunc(aggregate),
		GroupGracePeriod: 2 * time.Second,
	}).Run(asynq.HandlerFunc(handle))
}

func retry(call func() error) {
	for tries := 0; call() != nil; tries++ {
		if tries == 200 {
			fail("Redis is down")
		}
		time.Sleep(time.Second)
	}
}

func missing(names []string) string {
	for _, name := range names {
		if !store.SIsMember(ctx, "done", name).Val() {
			return name
		}
	}
	return ""
}

func main() {
	if len(os.Args) > 1 {
		if err := worker(); err != nil {
			log.Fatal(err)
		}
		return
	}
	client := asynq.NewClient(server)
	retry(func() error { return store.Ping(ctx).Err() })
	simrun("setup-complete")
	names := []string{"retried", "scheduled", "grouped-1", "grouped-2", "plain"}
	options := map[string][]asynq.Option{"scheduled": {asynq.ProcessIn(time.Second)}, "grouped": {asynq.Group("group")}}
	kind := func(name string) string { return strings.Split(name, "-")[0] }
	for _, name := range names {
		task := asynq.NewTask("work", []byte(name), options[kind(name)]...)
		retry(func() error {
			_, err := client.Enqueue(task)
			return err
		})
		time.Sleep(500 * time.Millisecond)
	}
	time.Sleep(5 * time.Second)

	simrun("quiet", "1h")
	// A lease lasts 30 s and an aggregation set 2 minutes. The recoverer waits 30 s more, and runs once a minute.
	for deadline := time.Now().Add(6 * time.Minute); missing(names) != ""; time.Sleep(2 * time.Second) {
		if time.Now().After(deadline) {
			fmt.Println("keys:", store.Keys(ctx, "asynq:{default}:*").Val())
			fail("a " + kind(missing(names)) + " task is never executed")
		}
	}
}
