# One of three nodes. Each is a seed and knows its third of the ring, so that they need not wait for
# each other. The formats are those of Cassandra's own cassandra_latest.yaml. `batch` syncs the
# commit log before a write is acknowledged, once for all that wait meanwhile.
cluster_name: comparison
num_tokens: 1
initial_token: '@TOKEN@'
auto_bootstrap: false
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters:
      - seeds: 127.0.0.1,127.0.0.2,127.0.0.3
listen_address: @ADDRESS@
rpc_address: @ADDRESS@
storage_port: @STORAGE_PORT@
native_transport_port: @PORT@
commitlog_sync: batch
commit_failure_policy: die
disk_failure_policy: die
storage_compatibility_mode: NONE
memtable:
  configurations:
    trie:
      class_name: TrieMemtable
    default:
      inherits: trie
memtable_allocation_type: offheap_objects
sstable:
  selected_format: bti
file_cache_enabled: @CACHES_CHUNKS@
file_cache_size: @FILE_CACHE@
# The deadline of Gamut's client. By default, a write would fail after 2 s.
read_request_timeout: 5000ms
range_request_timeout: 5000ms
write_request_timeout: 5000ms
# The defaults let the messages for a slow replica take 512 MiB, which is more than a small heap.
internode_application_send_queue_reserve_endpoint_capacity: 32MiB
internode_application_receive_queue_reserve_endpoint_capacity: 32MiB
