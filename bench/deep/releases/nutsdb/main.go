// Lists in NutsDB. It syncs each commit by default.
package main

import (
	"lists"
	"strings"

	"github.com/nutsdb/nutsdb"
)

const bucket = "lists"

type store struct{ *nutsdb.DB }
type txn struct{ *nutsdb.Tx }

func (t txn) Get(key []byte) ([]byte, error) {
	entry, err := t.Tx.Get(bucket, key)
	if err != nil && strings.Contains(err.Error(), "not found") { // the errors' names differ between versions
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return entry.Value, nil
}

func (t txn) Set(key, value []byte) error { return t.Put(bucket, key, value, nutsdb.Persistent) }
func (t txn) Delete(key []byte) error     { return t.Tx.Delete(bucket, key) }
func (s store) Compact() error            { return s.Merge() }

func (s store) Update(perform func(lists.Txn) error) error {
	return s.DB.Update(func(t *nutsdb.Tx) error { return perform(txn{t}) })
}

func main() {
	config := nutsdb.DefaultOptions
	config.Dir, config.SegmentSize = "data", int64(lists.Setting("SEGMENT_BYTES"))
	if lists.Setting("VALUES_IN_RAM") == 0 {
		config.EntryIdxMode = nutsdb.HintKeyAndRAMIdxMode
	}
	if lists.Setting("MMAP") == 1 {
		config.RWMode = nutsdb.MMap
	}
	db, err := nutsdb.Open(config)
	lists.Require("open", err)
	lists.Serve(store{db})
}
