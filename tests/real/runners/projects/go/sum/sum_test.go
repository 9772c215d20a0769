package sum

import "testing"

// A second package, so that go test builds and runs two test binaries at once.
func TestSum(t *testing.T) {
	terms := make(chan int)
	for i := 1; i <= 3; i++ {
		go func(n int) { terms <- n }(i)
	}
	if sum := <-terms + <-terms + <-terms; sum != 6 {
		t.Fatalf("got %d", sum)
	}
}
