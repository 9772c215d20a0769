// The workloads log, watch and lock in memory, on port 7001. A log keeps five messages.
package main

import (
	"simrun"
	"sync"
	"time"
)

type lease struct {
	owner int64
	until time.Time
}

var (
	mutex     sync.Mutex
	logs      = map[int64][][2]int64{}
	committed = map[int64]any{}
	changes   [][3]any
	locks     = map[int64]lease{}
)

func perform(r simrun.Request) (any, error) {
	mutex.Lock()
	defer mutex.Unlock()
	log, held := logs[r.Key], time.Now().Before(locks[r.Key].until)
	switch r.Type {
	case "send":
		logs[r.Key] = append(log, [2]int64{int64(len(log)), r.Msg})
		return len(log), nil
	case "poll":
		polled := simrun.Polled{FirstOffset: int64(len(log)) - 5}
		for _, message := range log {
			if message[0] >= r.Offset && message[0] >= polled.FirstOffset {
				polled.Messages = append(polled.Messages, message)
			}
		}
		return polled, nil
	case "commit_offsets":
		committed[r.Key] = r.Offset
		return nil, nil
	case "list_committed_offsets":
		return committed[r.Key], nil
	case "put":
		changes = append(changes, [3]any{len(changes) + 1, r.Key, r.Value})
		return len(changes), nil
	case "watch":
		return simrun.Watched{Events: changes[r.Revision-1:]}, nil
	case "acquire", "renew":
		granted := held == (r.Type == "renew") && (!held || locks[r.Key].owner == r.Owner)
		if granted {
			locks[r.Key] = lease{r.Owner, time.Now().Add(time.Duration(r.TTLMs) * time.Millisecond)}
		}
		return granted, nil
	case "release":
		if locks[r.Key].owner == r.Owner {
			delete(locks, r.Key)
		}
		return nil, nil
	}
	return nil, simrun.ErrUnsupported
}

func main() {
	panic(simrun.Listen(7001, perform))
}
