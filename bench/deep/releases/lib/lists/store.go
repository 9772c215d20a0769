package lists

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"simrun"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// Setting returns a variable of the table vary in bugs.toml.
func Setting(name string) int { return Must(strconv.Atoi(os.Getenv(name))) }

// Txn is a transaction of an embedded store. Get returns nil for an absent key, and need not see the own writes.
type Txn interface {
	Get(key []byte) ([]byte, error)
	Set(key, value []byte) error
	Delete(key []byte) error
}

// Store is an embedded store. Compact may run beside transactions, and Close may not.
type Store interface {
	Update(func(Txn) error) error
	Compact() error
	Close() error
}

// Require panics after an error. A hunt excuses that only after a disk error.
func Require(action string, err error) {
	if err != nil {
		panic(fmt.Sprintf("%s: %q", action, err.Error()))
	}
}

// A list is in one of SLOTS keys. A change moves it to the next key, so with several slots the clients delete.
type list struct {
	slot     int
	elements []int64
	stored   int // the number of elements before the transaction
}

func slotKey(key int64, slot int) []byte { return fmt.Appendf(nil, "list-%d-%d", key, slot) }

func load(txn Txn, key int64) *list {
	found := &list{}
	for slot := 0; slot < Setting("SLOTS"); slot++ {
		value, err := txn.Get(slotKey(key, slot))
		Require("get", err)
		if value == nil {
			continue
		}
		if found.stored > 0 {
			panic("a deleted key has a value")
		}
		Require("damaged value", json.Unmarshal(value, &found.elements))
		found.slot, found.stored = slot, len(found.elements)
	}
	return found
}

func (l *list) save(txn Txn, key int64) {
	if len(l.elements) == l.stored {
		return
	}
	next := (l.slot + 1) % Setting("SLOTS")
	value := append(Must(json.Marshal(l.elements)), bytes.Repeat([]byte{' '}, Setting("PADDING"))...)
	Require("set", txn.Set(slotKey(key, next), value))
	if l.stored > 0 && next != l.slot {
		Require("delete", txn.Delete(slotKey(key, l.slot)))
	}
}

func transact(txn Txn, steps []simrun.Step) {
	loaded := map[int64]*list{}
	for i, step := range steps {
		if loaded[step.Key] == nil {
			loaded[step.Key] = load(txn, step.Key)
		}
		if l := loaded[step.Key]; step.F == "r" {
			steps[i].Read = l.elements
		} else {
			l.elements = append(l.elements, step.Value)
		}
	}
	for key, l := range loaded {
		l.save(txn, key)
	}
}

// The aims of bugs.toml have the timing of this listener, not that of simrun.Listen.
func listen(perform func(simrun.Request) (any, error)) {
	for listener := Must(net.Listen("tcp", "127.0.0.1:7001")); ; {
		go func(connection net.Conn) {
			defer connection.Close()
			simrun.ServeStream(connection, connection, perform)
		}(Must(listener.Accept()))
	}
}

// Serve answers the workload, compacts every COMPACT_MS, and closes the store after SIGTERM.
func Serve(store Store) {
	var inUse sync.RWMutex
	go listen(func(request simrun.Request) (any, error) {
		inUse.RLock()
		defer inUse.RUnlock()
		return request.Txn, store.Update(func(txn Txn) error { transact(txn, request.Txn); return nil })
	})
	go func() {
		for range time.Tick(time.Duration(Setting("COMPACT_MS")) * time.Millisecond) {
			inUse.RLock()
			log.Println("compacted:", store.Compact())
			inUse.RUnlock()
		}
	}()
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	inUse.Lock()
	Require("close", store.Close())
}
