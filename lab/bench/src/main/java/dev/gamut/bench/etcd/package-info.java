/// A three-node etcd cluster and its client. etcd is built with Go, and runs in separate processes.
package dev.gamut.bench.etcd;
