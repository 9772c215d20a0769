// The workload kv in a map. The third write fails after its effect, and the fourth is refused. Port 7002 is a follower.
package main

import (
	"errors"
	"simrun"
	"sync"
)

func main() {
	var lock sync.Mutex
	values, writes := map[int64][]byte{}, 0
	go simrun.Listen(7002, func(simrun.Request) (any, error) { return nil, simrun.ErrNotLeader })
	panic(simrun.Listen(7001, func(r simrun.Request) (any, error) {
		lock.Lock()
		defer lock.Unlock()
		switch r.Type {
		case "delete":
			delete(values, r.Key)
		case "write":
			if writes++; writes == 4 {
				return nil, simrun.ErrRefused
			}
			if values[r.Key] = []byte(r.Text); writes == 3 {
				return nil, errors.New("late")
			}
		}
		return values[r.Key], nil
	}))
}
