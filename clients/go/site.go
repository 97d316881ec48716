package gamutdb

import (
	"bytes"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	siteHeader = "Gamut-Site-Token"
	// sitePause follows a change of site: behind a load balancer that spans sites, most confined
	// writes would be sent twice.
	sitePause = time.Second
)

// site confines writes to one site, so that their retries succeed while another is unreachable.
type site struct {
	token     atomic.Pointer[string]
	changedAt atomic.Pointer[time.Time]
}

// confine adds the token to a write that has not been sent yet.
func (s *site) confine(header http.Header) {
	token, changedAt := s.token.Load(), s.changedAt.Load()
	if token != nil && (changedAt == nil || time.Since(*changedAt) >= sitePause) {
		header[siteHeader] = []string{*token}
	}
}

// record stores the token of a response, and reports whether it rejects that of the request.
func (s *site) record(r *request, received *response) bool {
	token, sent := received.header.Get(siteHeader), r.header.Get(siteHeader)
	if token == "" {
		if received.status == http.StatusServiceUnavailable &&
			!bytes.Contains(received.body, []byte(`"outcome"`)) {
			s.token.Store(nil) // A proxy's error page may hide a rejection.
			r.header = r.header.Clone()
			delete(r.header, siteHeader)
		}
		return false
	}
	s.token.Store(&received.header[siteHeader][0])
	if sent != "" && sent != token {
		now := time.Now()
		s.changedAt.Store(&now)
	}
	return sent != "" && received.status == http.StatusServiceUnavailable
}
