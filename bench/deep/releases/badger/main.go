// Lists in Badger. It syncs each commit by default.
package main

import (
	"lists"
	"simrun"

	"github.com/dgraph-io/badger"
	"github.com/dgraph-io/badger/options"
)

type store struct{ *badger.DB }
type txn struct{ *badger.Txn }

func (t txn) Get(key []byte) ([]byte, error) {
	item, err := t.Txn.Get(key)
	if err == badger.ErrKeyNotFound {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return item.ValueCopy([]byte{})
}

func (s store) Update(perform func(lists.Txn) error) error {
	err := s.DB.Update(func(t *badger.Txn) error { return perform(txn{t}) })
	if err == badger.ErrConflict {
		return simrun.ErrRefused
	}
	return err
}

func (s store) Compact() error { return s.RunValueLogGC(0.5) }

func main() {
	config := badger.DefaultOptions("data").WithTruncate(true)
	config.MaxTableSize = int64(lists.Setting("TABLE_BYTES"))
	config.LevelOneSize = 4 * config.MaxTableSize
	config.NumLevelZeroTables = lists.Setting("LEVEL_0_TABLES")
	config.ValueLogMaxEntries = uint32(lists.Setting("LOG_ENTRIES"))
	if lists.Setting("MMAP") == 0 {
		config.TableLoadingMode, config.ValueLogLoadingMode = options.FileIO, options.FileIO
	}
	db, err := badger.Open(config)
	lists.Require("open", err)
	lists.Serve(store{db})
}
