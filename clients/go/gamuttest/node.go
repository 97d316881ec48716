package gamuttest

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"strconv"
)

// stopScript stops the node and deletes its data at the end of its input. The test process holds
// the other end of that pipe, so this also happens after a panic, timeout or interruption.
const stopScript = `trap '' HUP INT TERM; read -r _; "$0" local down --data "$1"; rm -rf "$1"`

// lifeline is the input of stopScript. The reference prevents the garbage collector from closing it.
var lifeline io.Closer

// startNode returns the HTTP address of a new node.
func startNode() (string, error) {
	command, err := exec.LookPath(cmp.Or(os.Getenv("GAMUT_COMMAND"), "gamut"))
	if err != nil {
		return "", fmt.Errorf("%w; add gamut to PATH, or set GAMUT_COMMAND to its path", err)
	}
	port, err := nodePort()
	if err != nil {
		return "", err
	}
	data, err := os.MkdirTemp("", "gamut-test-")
	if err != nil {
		return "", err
	}
	environment := append([]string{"GAMUT_SKIP_TRAINING=1"}, os.Environ()...)
	stop := exec.Command("sh", "-c", stopScript, command, data)
	stop.Env = environment
	if lifeline, err = stop.StdinPipe(); err == nil {
		err = stop.Start()
	}
	if err != nil {
		return "", errors.Join(err, os.Remove(data))
	}
	start := exec.Command(command, "local", "up", "--nodes", "1", "--port", strconv.Itoa(port), "--data", data)
	start.Env = environment
	if output, err := start.CombinedOutput(); err != nil {
		_ = lifeline.Close()
		return "", fmt.Errorf("%s: %w\n%s", start, err, output)
	}
	return loopback(port + 1), nil
}

// nodePort returns a native port whose HTTP and Redis ports are free too.
func nodePort() (int, error) {
	if text := os.Getenv("GAMUT_TEST_PORT"); text != "" {
		port, err := strconv.Atoi(text)
		if err != nil {
			return 0, fmt.Errorf("GAMUT_TEST_PORT must be a number, not %q", text)
		}
		return port, nil
	}
	for range 100 {
		if port := 20_000 + 20*rand.N(500); isFree(port) && isFree(port+1) && isFree(port+10) {
			return port, nil
		}
	}
	return 0, errors.New("no free port from 20000 to 30000; set GAMUT_TEST_PORT")
}

func isFree(port int) bool {
	listener, err := net.Listen("tcp", loopback(port))
	return err == nil && listener.Close() == nil
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }
