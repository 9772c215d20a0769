package margins

import (
	"testing"
	"time"
)

var isDirty bool

func TestOrderVictim(t *testing.T) {
	if isDirty {
		t.Fatal("the state is dirty")
	}
}

func TestOrderPolluter(t *testing.T) { isDirty = true }

func TestPanic(t *testing.T) {
	start := time.Now()
	time.Sleep(100 * time.Millisecond)
	t.Log([]string{"early", "in time"}[time.Since(start)/(100*time.Millisecond)])
}
