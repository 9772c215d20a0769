module server

go 1.19

replace (
	lists => ../lib/lists
	simrun => ../../../../sdk/go
)

require (
	github.com/nutsdb/nutsdb v0.12.0
	lists v0.0.0
)

require (
	github.com/bwmarrin/snowflake v0.3.0 // indirect
	github.com/pkg/errors v0.9.1 // indirect
	github.com/xujiajun/mmap-go v1.0.1 // indirect
	github.com/xujiajun/utils v0.0.0-20220904132955-5f7c5b914235 // indirect
	golang.org/x/sys v0.0.0-20220405210540-1e041c57c461 // indirect
	simrun v0.0.0 // indirect
)
