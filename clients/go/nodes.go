package gamutdb

import (
	"context"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync/atomic"
	"time"
)

// recent is less than the ten seconds after which the failure of a node must not affect requests.
const recent = 5 * time.Second

// nodes chooses the node for a call's first attempt. It avoids silent nodes, because a write that
// one receives can keep an unknown outcome. Retries still go to every node in turn, and so discover
// that a node has recovered.
type nodes struct {
	first       atomic.Int32
	isSilent    []atomic.Bool
	respondedAt []atomic.Pointer[time.Time]
}

func newNodes(count int) *nodes {
	n := &nodes{isSilent: make([]atomic.Bool, count), respondedAt: make([]atomic.Pointer[time.Time], count)}
	n.first.Store(rand.Int32N(int32(count)))
	return n
}

func (n *nodes) preferred() int { return int(n.first.Load()) }

// mayBeFrozen reports whether a node has not responded recently, and is not the only one.
func (n *nodes) mayBeFrozen(node int) bool {
	last := n.respondedAt[node].Load()
	return len(n.respondedAt) > 1 && (last == nil || time.Since(*last) > recent)
}

func (n *nodes) responded(node int) {
	now := time.Now()
	n.respondedAt[node].Store(&now)
	if n.isSilent[node].CompareAndSwap(true, false) {
		n.first.Store(int32(node))
	}
}

// leave records a failed attempt, and returns the node for its retry.
func (n *nodes) leave(node int, isSilent bool) int {
	n.isSilent[node].Store(isSilent)
	count := len(n.isSilent)
	step := 1
	for step <= count && n.isSilent[(node+step)%count].Load() {
		step++
	}
	n.first.Store(int32((node + step) % count))
	return (node + 1) % count
}

// round holds the nodes that one call has tried. The next round begins when it has tried all.
type round struct {
	tried       []bool
	hasTimedOut bool
}

// candidates returns node and, after a timeout, all untried nodes: a whole zone may be silent.
func (r *round) candidates(node int) []int {
	all := []int{node}
	for each, isTried := range r.tried {
		if r.hasTimedOut && !isTried && each != node {
			all = append(all, each)
		}
	}
	return all
}

func (r *round) failed(nodes []int, isTimeout bool) {
	r.hasTimedOut = r.hasTimedOut || isTimeout
	for _, node := range nodes {
		r.tried[node] = true
	}
	if !slices.Contains(r.tried, false) {
		clear(r.tried)
	}
}

// ping returns the node that responds first, or else the first node and its failure.
func (c *cluster) ping(ctx context.Context, nodes []int, timeout time.Duration) (int, *response, *Error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	responses, failures := make([]*response, len(nodes)), make([]*Error, len(nodes))
	done := make(chan int, len(nodes))
	for i, node := range nodes {
		go func() {
			r := &request{method: http.MethodGet, target: "/livez", header: http.Header{}}
			responses[i], failures[i] = c.attempt(ctx, c.bases[node], r, timeout)
			done <- i
		}()
	}
	for range nodes {
		if i := <-done; responses[i] != nil {
			if len(nodes) > 1 {
				c.nodes.first.Store(int32(nodes[i]))
			}
			return nodes[i], responses[i], nil
		}
	}
	return nodes[0], nil, failures[0]
}
