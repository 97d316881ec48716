apiVersion: v2
name: gamut
description: A distributed key-value and document database with per-table replication
type: application
version: 0.1.0
kubeVersion: ">=1.27.0-0"
