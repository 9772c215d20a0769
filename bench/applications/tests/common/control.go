// The commands by which a test reports to simrun.

package main

import (
	"os"
	"os/exec"
)

func simrun(args ...string) {
	must(exec.Command("simrun", args...).Run())
}

func fail(message string) {
	_ = exec.Command("simrun", "fail", message).Run() // its status is not 0
	os.Exit(1)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
