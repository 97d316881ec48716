package gamutdb

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

type response struct {
	status int
	header http.Header
	// mediaType is the content type in lowercase, without parameters.
	mediaType string
	body      []byte
}

// readResponse reads a body, and reverses the transformations of proxies.
func readResponse(received *http.Response) (*response, error) {
	body, err := io.ReadAll(received.Body)
	if err != nil {
		return nil, err
	}
	codings := strings.ToLower(strings.Join(received.Header["Content-Encoding"], ","))
	for _, coding := range slices.Backward(strings.Split(codings, ",")) {
		if body, err = decompress(strings.TrimSpace(coding), body); err != nil {
			return nil, fmt.Errorf("the response is incomplete or invalid: %w", err)
		}
	}
	mediaType, _, _ := strings.Cut(received.Header.Get("Content-Type"), ";")
	r := &response{received.StatusCode, received.Header, strings.ToLower(strings.TrimSpace(mediaType)), body}
	// Only the syntax can reveal the truncation of a body that ends with the connection.
	isDelimited := received.ContentLength >= 0 || len(received.TransferEncoding) > 0
	if !isDelimited && r.mediaType == "application/json" && !json.Valid(body) {
		return nil, errors.New("the response is incomplete or invalid")
	}
	if r.status == http.StatusNonAuthoritativeInfo {
		r.status = http.StatusOK
	}
	return r, nil
}

func decompress(coding string, body []byte) (_ []byte, err error) {
	var reader io.Reader
	switch coding {
	case "", "identity":
		return body, nil
	case "gzip", "x-gzip":
		reader, err = gzip.NewReader(bytes.NewReader(body))
	case "deflate":
		reader, err = zlib.NewReader(bytes.NewReader(body))
	default:
		err = fmt.Errorf("unsupported coding %s; disable it in the proxy", coding)
	}
	if err != nil {
		return nil, err
	}
	return io.ReadAll(reader)
}

func (r *response) failure(base string, target *url.URL) *Error {
	if r.status == http.StatusOK || r.status == http.StatusMultipleChoices {
		if r.mediaType == "text/html" {
			return unknown(base+" returned a web page; check the address and proxy", nil)
		}
		// The list can also have parameters that a proxy has added.
		for name := range strings.SplitSeq(r.header.Get("Gamut-Ignored-Parameters"), ",") {
			if name = strings.TrimSpace(name); name != "" && target.Query().Has(name) {
				return invalid(fmt.Sprintf("%s does not support the parameter %s; upgrade the cluster", base, name), nil)
			}
		}
		return nil
	}
	failure := new(Error)
	if json.Unmarshal(r.body, failure) == nil && (failure.Outcome == "refused" || failure.isUnknown()) {
		return failure
	}
	// The response is from a proxy or another program.
	reason := fmt.Sprintf("%s returned HTTP status %d", base, r.status)
	transient := []int{http.StatusRequestTimeout, http.StatusMisdirectedRequest, http.StatusTooManyRequests}
	if r.status >= 500 || slices.Contains(transient, r.status) {
		return unknown(reason, nil)
	}
	return invalid(reason+"; check that it is a node's HTTP port", nil)
}

// retryAfter returns the time that Retry-After specifies as a number or a date, if there is a
// response with the given status, or else 0.
func (r *response) retryAfter(status int) time.Duration {
	if r == nil || r.status != status {
		return 0
	}
	text := r.header.Get("Retry-After")
	until, err := http.ParseTime(text)
	if err != nil {
		seconds, _ := strconv.ParseUint(text, 10, 31)
		return time.Duration(seconds) * time.Second
	}
	now, err := http.ParseTime(r.header.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return max(0, until.Sub(now))
}
