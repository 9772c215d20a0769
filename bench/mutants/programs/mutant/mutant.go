// Package mutant is what the rewritten libraries call. The variable MUTANT has the names of the mutants that are on,
// with commas between them. With MUTANT=reached none is on, and each prints its name when it would first act.
package mutant

import (
	"os"
	"strings"
	"sync"
)

var (
	selected = os.Getenv("MUTANT")
	reached  sync.Map
)

// On allocates nothing and makes no syscall, so a mutant that is not reached leaves a run as it is.
func On(name string) bool {
	if selected == "reached" {
		if _, known := reached.LoadOrStore(name, true); !known {
			os.Stderr.WriteString("reached " + name + "\n")
		}
		return false
	}
	for rest := selected; rest != ""; {
		var first string
		if first, rest, _ = strings.Cut(rest, ","); first == name {
			return true
		}
	}
	return false
}

// Unless makes the call unless the mutant is on.
func Unless(name string, call func() error) error {
	if On(name) {
		return nil
	}
	return call()
}

type ordered interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr |
		~float32 | ~float64 | ~string
}

// Less is a < b, and for the mutant a <= b.
func Less[T ordered](name string, a, b T) bool { return a < b || a == b && On(name) }

// AtMost is a <= b, and for the mutant a < b.
func AtMost[T ordered](name string, a, b T) bool { return a < b || a == b && !On(name) }

// More is a > b, and for the mutant a >= b.
func More[T ordered](name string, a, b T) bool { return Less(name, b, a) }

// AtLeast is a >= b, and for the mutant a > b.
func AtLeast[T ordered](name string, a, b T) bool { return AtMost(name, b, a) }
