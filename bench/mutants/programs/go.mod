module mutants

go 1.19

require (
	github.com/redis/go-redis/v9 v9.7.3
	github.com/syndtr/goleveldb v1.0.1-0.20220721030215-126854af5e6d
	go.etcd.io/etcd/raft/v3 v3.5.9
	simrun v0.0.0
)

require (
	github.com/cespare/xxhash/v2 v2.2.0 // indirect
	github.com/dgryski/go-rendezvous v0.0.0-20200823014737-9f7001d12a5f // indirect
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/protobuf v1.5.2 // indirect
	github.com/golang/snappy v0.0.4 // indirect
	google.golang.org/protobuf v1.26.0 // indirect
)

replace simrun => ../../../sdk/go
