// Each transaction ends, so no connection is in use once the requests have ended.
package main

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v4/pgxpool"
)

func request(pool *pgxpool.Pool) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	tx, err := pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, "SELECT 1"); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

// Faults can hit the set-up too.
func connect() *pgxpool.Pool {
	for {
		pool, err := pgxpool.Connect(context.Background(), "sslmode=disable")
		if err == nil {
			return pool
		}
		fmt.Println(err)
		time.Sleep(time.Second)
	}
}

func main() {
	pool := connect()
	simrun("setup-complete")
	for i := 0; i < 10; i++ {
		if err := request(pool); err != nil {
			fmt.Println(err)
		}
		time.Sleep(time.Second)
	}
	simrun("quiet", "1h")
	for i := 0; pool.Stat().AcquiredConns() > 0; i++ {
		if i == 30 { // the pool closes connections in the background
			fail("a connection is in use although no request runs")
		}
		time.Sleep(time.Second)
	}
}
