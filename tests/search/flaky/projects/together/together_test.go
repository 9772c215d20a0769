// Failures that need other tests or another clock, and tests that end the run of all.
package together

import (
	"crypto/rand"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

var currency = "EUR"
var leaked bool

func TestMain(m *testing.M) {
	if os.Getenv("SHAKY_SETUP") != "" && strings.Contains(strings.Join(os.Args, " "), "shuffle") {
		fmt.Println("the fixture is missing")
		os.Exit(1)
	}
	status := m.Run()
	if leaked {
		fmt.Println("a connection has leaked")
		status = 1
	}
	os.Exit(status)
}

func TestOrderVictim(t *testing.T) {
	if currency != "EUR" {
		t.Fatal("prices are in", currency)
	}
}

func TestOrderBystander(t *testing.T) {}
func TestOrderPolluter(t *testing.T)  { currency = "USD" }

func lockAndUnlock(t *testing.T) {
	t.Parallel()
	for i := 0; i < 20; i++ {
		if os.Mkdir("lock", 0o700) != nil {
			t.Fatal("the lock is taken")
		}
		time.Sleep(time.Duration(randomByte()) * time.Microsecond)
		os.Remove("lock")
	}
}

func TestParallelLeft(t *testing.T)  { lockAndUnlock(t) }
func TestParallelIdle(t *testing.T)  { t.Parallel() }
func TestParallelRight(t *testing.T) { lockAndUnlock(t) }

var tickets int

//go:noinline
func successor(n int) int { return n + 1 }

// No syscall lies between the accesses, so only an aimed switch shows this race.
func takeTicket(t *testing.T) {
	t.Parallel()
	mine := successor(tickets)
	if successor(tickets) != mine {
		t.Fatal("the ticket is gone")
	}
	tickets = mine
}

func TestMemoryLeft(t *testing.T)  { takeTicket(t) }
func TestMemoryRight(t *testing.T) { takeTicket(t) }

func randomByte() byte {
	b := []byte{0}
	rand.Read(b)
	return b[0]
}

func TestTable(t *testing.T) {
	t.Run("broken", func(t *testing.T) { t.Error("never works") })
	t.Run("coin", func(t *testing.T) {
		if randomByte()%2 == 0 {
			t.Error("heads")
		}
	})
	t.Run("sound", func(t *testing.T) {})
}

func TestEndsBefore(t *testing.T)  {}
func TestEndsByExit(t *testing.T)  { os.Exit(3) }
func TestEndsByPanic(t *testing.T) { panic("out of range") }
func TestEndsLater(t *testing.T)   {}

func TestStuck(t *testing.T) {
	for {
		os.Stat("ready")
	}
}

func TestStuckLater(t *testing.T) {}

func TestLeak(t *testing.T)      { leaked = true }
func TestLeakLater(t *testing.T) {}

func TestDateLeapDay(t *testing.T) {
	if now := time.Now(); now.AddDate(1, 0, 0).Month() != now.Month() {
		t.Fatal("the anniversary has moved")
	}
}

func TestDateExpiry(t *testing.T) {
	if source, _ := os.Stat("go.mod"); time.Now().After(time.Date(2027, 2, 1, 0, 0, 0, 0, time.UTC)) &&
		time.Since(source.ModTime()) > 30*24*time.Hour {
		t.Fatal("the certificate has expired")
	}
}

func TestDateMidnight(t *testing.T) {
	day := time.Now().Day()
	time.Sleep(10 * time.Second)
	if time.Now().Day() != day {
		t.Fatal("the day has changed")
	}
}

func TestSiblingsBystander(t *testing.T) {}

func TestSiblings(t *testing.T) {
	rows := 0
	t.Run("insert", func(t *testing.T) { rows++ })
	t.Run("count", func(t *testing.T) {
		if rows != 0 {
			t.Error("the table is not empty")
		}
	})
}

var taxed bool

func TestTwoFaultsVictim(t *testing.T) {
	if randomByte()%2 == 0 {
		t.Fatal("the printer jams")
	}
	if taxed {
		t.Fatal("the price has a tax")
	}
}

func TestTwoFaultsPolluter(t *testing.T) { taxed = true }

// With the rest of the program, these fail under an unusual clock. Their isolation never ends.
func blockAlone(t *testing.T) {
	if !strings.Contains(flag.Lookup("test.run").Value.String(), "Other") {
		TestStuck(t)
	}
}

func TestCutStep(t *testing.T) {
	blockAlone(t)
	start := time.Now().Round(0)
	for i := 0; i < 20; i++ {
		if time.Now().Round(0).Sub(start) > 500*time.Millisecond {
			t.Fatal("the clock has stepped")
		}
	}
}

var logged bool

func TestCutBurst(t *testing.T) {
	blockAlone(t)
	if logged {
		t.Fatal("the log is not empty")
	}
}

func TestCutOther(t *testing.T) {
	for i := 0; i < 100; i++ {
		fmt.Println(time.Now().IsZero())
	}
	logged = true
}

var closed bool

func TestCrashBroken(t *testing.T) { closed = true; t.Error("never works") }
func TestCrashWaits(t *testing.T)  { t.Parallel(); time.Sleep(time.Second) }

func TestCrashExits(t *testing.T) {
	t.Parallel()
	time.Sleep(time.Millisecond)
	if closed && flag.Lookup("test.parallel").Value.String() != "1" {
		panicElsewhere()
	}
}

func panicElsewhere() {
	go panic("the pool is closed")
	time.Sleep(time.Second)
}
