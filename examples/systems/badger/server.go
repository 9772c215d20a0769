// Lists in Badger with SyncWrites. Small tables make it flush and compact within a short run.
package main

import (
	"fmt"
	"simrun"
	"systems/lib/lists"

	badger "github.com/dgraph-io/badger/v4"
)

func main() {
	db := lists.Must(badger.Open(badger.DefaultOptions("data").WithSyncWrites(true).WithMemTableSize(16 << 10).
		WithValueThreshold(400).WithValueLogFileSize(1 << 20).WithValueLogMaxEntries(20).
		WithNumLevelZeroTables(2).WithNumCompactors(2).WithBlockCacheSize(1 << 20)))
	lists.Check(simrun.Listen(7001, func(request simrun.Request) (any, error) {
		tx := db.NewTransaction(true)
		defer tx.Discard()
		for i, step := range request.Txn {
			var key, stored []byte = []byte(fmt.Sprint(step.Key)), nil
			if item, err := tx.Get(key); err != badger.ErrKeyNotFound {
				stored = lists.Must(lists.Must(item, err).ValueCopy(nil))
			}
			if value := lists.Apply(&request.Txn[i], stored); value != nil {
				lists.Check(tx.Set(key, value))
			}
		}
		if err := tx.Commit(); err != badger.ErrConflict {
			return request.Txn, err
		}
		return nil, simrun.ErrRefused
	}))
}
