package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"gamutdb"
)

type document struct {
	Text    string `json:"text,omitempty"`
	Version string `json:"version,omitempty"`
}

var plainClient = sync.OnceValues(func() (*http.Client, string) {
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(must(os.ReadFile(settings.Credentials + "/ca.crt")))
	token := strings.TrimSpace(string(must(os.ReadFile(settings.Credentials + "/token"))))
	return &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: authorities}}}, "Bearer " + token
})

func plainCall(address, method string, value document) error {
	client, authorization := plainClient()
	var body []byte
	if method == http.MethodPut {
		body = must(json.Marshal(value))
	}
	request := must(http.NewRequest(method, "https://"+address+"/v1/tables/bench/items/k", bytes.NewReader(body)))
	request.Header.Set("Authorization", authorization)
	request.Header.Set("Content-Type", "application/json")
	response := must(client.Do(request))
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return json.Unmarshal(must(io.ReadAll(response.Body)), new(document))
}

func bench(r *request) (any, error) {
	table, value := r.db.Table("bench"), document{Text: strings.Repeat("x", 245)}
	start := time.Now()
	for range r.Count {
		switch {
		case r.Plain != "":
			must(0, plainCall(r.Plain, r.Method, value))
		case r.Method == http.MethodGet:
			must(0, must(table.Get(ctx, gamutdb.K("k"))).Decode(new(document)))
		default:
			must(table.Put(ctx, gamutdb.K("k"), value))
		}
	}
	return time.Since(start).Seconds(), nil
}
