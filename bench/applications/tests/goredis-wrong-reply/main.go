// Each command of a pipeline gets its own reply, or an error.
package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	ctx := context.Background()
	db := redis.NewClient(&redis.Options{Addr: "127.0.0.1:6379"})
	simrun("setup-complete")
	var wg sync.WaitGroup
	for u := 0; u < 3; u++ {
		wg.Add(1)
		go func(u int) {
			defer wg.Done()
			for i := 0; i < 10; i++ {
				var cmds []*redis.StringCmd
				p := db.Pipeline()
				for k := 0; k < 4; k++ {
					cmds = append(cmds, p.Echo(ctx, fmt.Sprint(u, i, k)))
				}
				if _, err := p.Exec(ctx); err != nil {
					fmt.Println(err)
				}
				for _, c := range cmds {
					if v, err := c.Result(); err == nil && v != "" && v != c.Args()[1] {
						fmt.Println(c)
						fail("got the reply to another command")
					}
				}
				time.Sleep(time.Second)
			}
		}(u)
	}
	wg.Wait()
}
