// Package gamutdb is the Go client for the Gamut database.
//
// It fails over between nodes and retries writes so that each is applied once. A write that returns
// nil was applied. Any other result matches either ErrRejected or ErrUnknownOutcome.
//
// The client logs to the default logger of log/slog: failed attempts at the debug level, and
// problems of change feeds, consumers, table definitions and transaction functions as warnings. It
// never logs credentials.
package gamutdb

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"
)

// Config contains the connection settings. Only Addresses is required.
type Config struct {
	// Addresses are the HTTP ports of some nodes, as HOST:PORT.
	Addresses []string
	// Credentials is a directory from `gamut user create --save`. It enables TLS.
	Credentials string
	// Token replaces the token in Credentials. It enables TLS.
	Token string
	// Timeout limits a call, with its retries, whose context has no deadline. The default is 10 s,
	// plus 20 round trips between distant nodes.
	Timeout time.Duration
	// AttemptTimeout is the time after which the client first tries another node. The default is 2 s.
	AttemptTimeout time.Duration
	// StrictTransactions rejects a read or write inside a transaction's function that bypasses the
	// transaction. By default, it logs a warning once for each call site.
	StrictTransactions bool
}

// Client is a client of a cluster. It is safe for concurrent use; an application needs only one.
type Client struct {
	cluster *cluster
	session *session
}

// session holds a token. Tokens cannot be merged, so the calls of a session run one at a time.
type session struct {
	turn  chan struct{}
	token atomic.Value
}

// Connect returns a client. Connections are opened on demand, so the first call reports an
// unreachable cluster.
func Connect(config Config) (*Client, error) {
	if config.Timeout < 0 || config.AttemptTimeout < 0 {
		return nil, errors.New("gamut: timeouts must not be negative")
	}
	c := &cluster{
		config:         config,
		attemptTimeout: cmp.Or(config.AttemptTimeout, 2*time.Second),
		granting:       make(chan struct{}, 1),
		calls:          make(chan struct{}, callsMax),
		transport: &http.Transport{
			MaxIdleConnsPerHost: 256,
			// Load balancers and NAT gateways silently drop connections that are idle for longer.
			IdleConnTimeout:     30 * time.Second,
			TLSHandshakeTimeout: 10 * time.Second,
			DisableCompression:  true,
		},
	}
	c.open, c.close = context.WithCancel(context.Background())
	// With HTTP/2, a timeout would reset only the stream, and leave a dead connection in use.
	c.transport.Protocols = new(http.Protocols)
	c.transport.Protocols.SetHTTP1(true)
	var err error
	if c.bases, err = baseURLs(config); err != nil {
		return nil, err
	}
	c.credentials.Store(&credentials{token: strings.TrimSpace(config.Token)})
	if config.Credentials != "" {
		if err := c.load(); err != nil {
			return nil, fmt.Errorf("gamut: cannot load the credentials: %w", err)
		}
		c.transport.DialTLSContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			_ = c.load() // The files may have been rotated. While one is replaced, the old ones apply.
			dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: 10 * time.Second}, Config: c.credentials.Load().tls}
			return dialer.DialContext(ctx, network, address)
		}
	}
	c.nodes = newNodes(len(c.bases))
	return &Client{cluster: c}, nil
}

func baseURLs(config Config) ([]string, error) {
	all := strings.Join(config.Addresses, ",")
	scheme := "http"
	if config.Credentials != "" || config.Token != "" || strings.Contains(all, "https://") {
		scheme = "https"
	}
	var bases []string
	for address := range strings.FieldsSeq(strings.ReplaceAll(all, ",", " ")) {
		host := strings.TrimSuffix(strings.TrimPrefix(address, scheme+"://"), "/")
		base, err := url.Parse(scheme + "://" + host)
		if err != nil || base.Host != host || base.Port() == "" {
			return nil, fmt.Errorf("gamut: invalid address %q: expected [%s://]HOST:PORT", address, scheme)
		}
		bases = append(bases, base.String())
	}
	if len(bases) == 0 {
		return nil, errors.New("gamut: specify at least one address, such as localhost:7401")
	}
	return bases, nil
}

type credentials struct {
	tls   *tls.Config
	token string
}

// refreshCredentials reads the credentials again, and closes the idle connections because each of
// them is bound to a client certificate. If a file is being replaced, the old ones remain.
func (c *cluster) refreshCredentials() {
	if c.load() == nil {
		c.transport.CloseIdleConnections()
	}
}

func (c *cluster) load() error {
	settings, token, err := loadCredentials(c.config.Credentials, c.config.Token)
	if err == nil {
		c.credentials.Store(&credentials{settings, strings.TrimSpace(strings.TrimPrefix(token, "\ufeff"))})
	}
	return err
}

func loadCredentials(directory, token string) (*tls.Config, string, error) {
	authorities, err := os.ReadFile(filepath.Join(directory, "ca.crt"))
	if err != nil {
		return nil, "", err
	}
	config := &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS12}
	if !config.RootCAs.AppendCertsFromPEM(authorities) {
		return nil, "", errors.New("ca.crt contains no PEM certificate")
	}
	if token != "" {
		return config, token, nil
	}
	saved, err := os.ReadFile(filepath.Join(directory, "token"))
	if errors.Is(err, fs.ErrNotExist) {
		pair, pairErr := tls.LoadX509KeyPair(filepath.Join(directory, "tls.crt"), filepath.Join(directory, "tls.key"))
		if !errors.Is(pairErr, fs.ErrNotExist) {
			config.Certificates, err = []tls.Certificate{pair}, pairErr
		}
	}
	return config, string(saved), err
}

// Table returns a handle for a table, without checking that it exists.
func (c *Client) Table(name string) *Table {
	return &Table{client: c, name: name, path: "/v1/tables/" + url.PathEscape(name)}
}

// Session returns a view of this client whose calls read their own writes on any node. The token is
// empty for a new session, or a result of SessionToken.
func (c *Client) Session(token string) *Client {
	s := &session{turn: make(chan struct{}, 1)}
	s.token.Store(cmp.Or(token, "new"))
	return &Client{cluster: c.cluster, session: s}
}

// SessionToken returns the token with which another process resumes this session, or an empty
// string outside a session.
func (c *Client) SessionToken() string {
	if c.session == nil {
		return ""
	}
	return c.session.token.Load().(string)
}

// Close releases this client's locks, ends its reads and waits, and makes further calls fail. A
// write in progress completes its current attempt. Closing a session has no effect.
func (c *Client) Close() {
	if c.session == nil {
		c.cluster.close()
		c.cluster.revokeLocks()
		c.cluster.transport.CloseIdleConnections()
	}
}
