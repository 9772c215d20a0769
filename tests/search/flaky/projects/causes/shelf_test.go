// Tests that fail by a random choice of Go's runtime, and one that fails by a race. Comments mark the causes.
package shelf

import (
	"fmt"
	"reflect"
	"sync"
	"testing"
	"time"
)

func names(stock map[string]int) (all string) {
	for name := range stock { // mark: small
		all += name
	}
	return all
}

func take(items, never, stop chan int) bool {
	select { // mark: select
	case <-items:
		return true
	case <-never:
		return true
	case <-stop:
		return false
	}
}

func total(stock map[int]int) (sum int) {
	for _, count := range stock {
		sum += count
	}
	return sum
}

func stockOf(n int) map[int]int {
	stock := map[int]int{}
	for i := 0; i < n; i++ {
		stock[i] = i
	}
	return stock
}

func TestSmall(t *testing.T) {
	t.Parallel()
	total(stockOf(3))
	if got := names(map[string]int{"a": 1, "b": 2}); got != "ab" {
		t.Errorf("got %s", got)
	}
	total(stockOf(3))
}

func TestSelect(t *testing.T) {
	t.Parallel()
	items, stop := make(chan int, 1), make(chan int)
	items <- 1
	close(stop)
	if take(items, nil, stop) {
		t.Error("took an item after the stop")
	}
}

func TestLarge(t *testing.T) {
	keys := reflect.ValueOf(stockOf(40)).MapKeys() // mark: large
	if keys[0].Int()%4 == 0 {
		t.Error("the first is a multiple of four")
	}
}

func TestWorker(t *testing.T) {
	done := make(chan string)
	go func() {
		time.Sleep(time.Millisecond)
		all := ""
		for key := range map[int]bool{1: true, 2: true, 3: true} { // mark: worker
			all += fmt.Sprint(key)
		}
		done <- all
	}()
	if <-done != "123" {
		t.Error("not in order")
	}
}

func TestLoad(t *testing.T) {
	var loading sync.WaitGroup
	items := total(stockOf(1))
	go func() { // mark: late
		loading.Add(1)
		time.Sleep(time.Millisecond)
		items++
		loading.Done()
	}()
	counted := make(chan int)
	go func() {
		loading.Wait()
		counted <- items
	}()
	if <-counted != 1 {
		t.Error("nothing was loaded")
	}
}

func TestSlow(t *testing.T) {
	start := time.Now()
	time.Sleep(time.Millisecond)
	if time.Since(start) > 100*time.Millisecond {
		t.Fatal("the login has timed out")
	}
}
