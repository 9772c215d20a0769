// The workload lock. A lock is an ephemeral znode, and its token is the number of the transaction that created it.
// A renewal is a write, because only the leader knows whether a session has expired.
package main

import (
	"fmt"
	"os"
	"simrun"
	"sync"
	"systems/lib/lists"
	"time"

	"github.com/go-zookeeper/zk"
)

// The leader hears late of a follower's sessions, so a session's timeout must be much longer than the workload's lease.
const sessionTimeout = 10 * time.Second

var (
	server *zk.Conn
	mutex  sync.Mutex
	ends   = map[int64]time.Time{} // for each owner that has a znode, the end of its lease
)

// exitOnExpiry ends the process, because the library would continue with a new session that owns no znode.
func exitOnExpiry(event zk.Event) {
	if event.State == zk.StateExpired {
		os.Exit(1)
	}
}

func release(path string, owner int64) error {
	delete(ends, owner)
	return server.Delete(path, -1)
}

// extend starts a new lease. The workload abandons some locks, so a timer releases the lock if that lease ends.
func extend(path string, request simrun.Request) {
	lease := time.Duration(request.TTLMs) * time.Millisecond
	end := time.Now().Add(lease)
	ends[request.Owner] = end
	time.AfterFunc(lease, func() {
		mutex.Lock()
		defer mutex.Unlock()
		if ends[request.Owner].Equal(end) && release(path, request.Owner) != nil {
			os.Exit(1) // the znode is then removed when the session expires
		}
	})
}

func acquire(path string, request simrun.Request) (any, error) {
	results, err := server.Multi(&zk.CreateRequest{Path: path, Acl: zk.WorldACL(zk.PermAll), Flags: zk.FlagEphemeral},
		&zk.SetDataRequest{Path: path, Version: -1}) // only this answer has the transaction's number
	if err == zk.ErrNodeExists {
		return false, nil
	} else if err != nil {
		return nil, err
	}
	extend(path, request)
	return results[1].Stat.Czxid, nil
}

func perform(request simrun.Request) (any, error) {
	mutex.Lock()
	defer mutex.Unlock()
	path := fmt.Sprint("/lock", request.Key)
	_, held := ends[request.Owner]
	switch {
	case request.Type == "acquire":
		return acquire(path, request)
	case request.Type == "renew" && held:
		_, err := server.Set(path, nil, -1)
		if err == nil {
			extend(path, request)
		}
		return true, err
	case request.Type == "renew":
		return false, nil
	case held:
		return nil, release(path, request.Owner)
	default: // the workload uses such a release to see whether the target answers
		_, _, err := server.Exists(path)
		return nil, err
	}
}

func main() {
	var err error
	server, _, err = zk.Connect([]string{"127.0.0.1:" + os.Getenv("SIMRUN_TARGET")}, sessionTimeout, zk.WithEventCallback(exitOnExpiry))
	lists.Check(err)
	simrun.Serve(perform)
}
