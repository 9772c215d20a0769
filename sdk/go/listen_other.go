//go:build !linux

package simrun

import "errors"

// Listen works only on Linux. Elsewhere, call ServeStream for each connection.
func Listen(port int, perform func(Request) (any, error)) error {
	return errors.New("simrun: Listen works only on Linux")
}
