// A query with a deadline returns a row or an error.
package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

func request(pool *pgxpool.Pool) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	watchdog := time.AfterFunc(2*time.Minute, func() { fail("a query hangs beyond its deadline") })
	defer watchdog.Stop()
	var now time.Time
	if err := pool.QueryRow(ctx, "SELECT now()").Scan(&now); err != nil {
		fmt.Println(err)
	}
}

func main() {
	pool, err := pgxpool.New(context.Background(), "sslmode=disable pool_min_conns=4 pool_max_conns=4")
	must(err)
	request(pool)
	simrun("setup-complete")
	var wg sync.WaitGroup
	for user := 0; user < 4; user++ {
		wg.Add(1)
		go func() {
			defer wg.Done()
			for i := 0; i < 15; i++ {
				request(pool)
				time.Sleep(500 * time.Millisecond)
			}
		}()
	}
	wg.Wait()
}
