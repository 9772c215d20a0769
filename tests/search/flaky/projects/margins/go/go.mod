module margins

go 1.19
