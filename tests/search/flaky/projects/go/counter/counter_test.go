package counter

import (
	"os"
	"sync"
	"testing"
)

var total int
var prepared bool

//go:noinline
func next(n int) int { return n + 1 }

func TestHealthy(t *testing.T) {
	prepared = true
	if _, err := os.ReadFile("data.txt"); err != nil {
		t.Fatal(err)
	}
}

func TestFlaky(t *testing.T) {
	var done sync.WaitGroup
	for i := 0; i < 2; i++ {
		done.Add(1)
		go func() {
			defer done.Done()
			total = next(total)
		}()
	}
	done.Wait()
	if total != 2 {
		t.Fatalf("lost an update")
	}
}

func TestNeedsOther(t *testing.T) {
	if !prepared {
		t.Fatal("not prepared")
	}
}

func TestSkipped(t *testing.T) {
	t.Skip("never runs")
}

func TestWrong(t *testing.T) {
	t.Error("wrong answer")
	t.Logf("the total is %d", total)
}
