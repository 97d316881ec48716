package gamutdb

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
)

// transactionFunctions tracks the goroutines that are running a transaction's function. That function
// uses its caller's context, which unrelated calls can share, so only the goroutine identifies it.
type transactionFunctions struct {
	// count spares calls the cost of identifying their goroutine while no function is running.
	count      atomic.Int64
	goroutines sync.Map
}

// reportedCallSites has a key for each warning that was logged.
var reportedCallSites sync.Map

// enter marks the current goroutine until it calls the result.
func (f *transactionFunctions) enter() (leave func()) {
	id := goroutineID()
	if _, isNested := f.goroutines.LoadOrStore(id, nil); isNested {
		return func() {}
	}
	f.count.Add(1)
	return func() {
		f.goroutines.Delete(id)
		f.count.Add(-1)
	}
}

// checkBypass reports the current call if the function of one of this client's transactions makes it.
func (c *cluster) checkBypass(ctx context.Context) error {
	if c.functions.count.Load() == 0 {
		return nil
	}
	if _, isInside := c.functions.goroutines.Load(goroutineID()); !isInside {
		return nil
	}
	const advice = "use the methods of Tx, or move the call out of the function"
	site := callSite()
	reason := "the call at " + site + " is inside a transaction's function, but is not part of the transaction"
	if c.config.StrictTransactions {
		return &Error{Outcome: "refused", Code: "invalid_request", Reason: reason, Advice: advice}
	}
	if _, isReported := reportedCallSites.LoadOrStore(site, nil); !isReported {
		slog.WarnContext(ctx, "gamut: "+reason+"; "+advice)
	}
	return nil
}

// goroutineID returns the number in the first line of a stack trace: "goroutine 7 [running]:".
func goroutineID() string {
	var trace [32]byte
	id, _, _ := strings.Cut(strings.TrimPrefix(string(trace[:runtime.Stack(trace[:], false)]), "goroutine "), " ")
	return id
}

// callSite returns the location of the innermost call from outside this package.
func callSite() string {
	var counters [32]uintptr
	frames := runtime.CallersFrames(counters[:runtime.Callers(1, counters[:])])
	self, _ := frames.Next()
	// The name of an inlined iterator starts with that of its caller, so files identify the package.
	directory := self.File[:strings.LastIndex(self.File, "/")+1]
	for {
		frame, hasMore := frames.Next()
		if !hasMore || !strings.HasPrefix(frame.File, directory) || strings.HasSuffix(frame.File, "_test.go") {
			return fmt.Sprintf("%s:%d", frame.File, frame.Line)
		}
	}
}
