package late

import (
	"os"
	"runtime"
	"testing"
	"time"
)

func TestLeak(t *testing.T) {
	before := runtime.NumGoroutine()
	done := make(chan bool)
	go func() { close(done) }()
	<-done
	time.Sleep(time.Millisecond)
	if runtime.NumGoroutine() > before {
		t.Error("a goroutine is left")
	}
}

func TestInlined(t *testing.T) {
	start := time.Now()
	os.Create("/tmp/file")
	if time.Since(start) >= 150*time.Millisecond {
		t.Error("it was late")
	}
}
