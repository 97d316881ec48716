package dev.gamut.bench.etcd;

import static dev.gamut.bench.api.Protobuf.unary;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;

/// The calls of etcd's protocol that the comparison makes. Their messages have few fields that it
/// needs, which are named by their numbers in etcd's rpc.proto, kv.proto and v3lock.proto.
final class EtcdProtocol {
  /// key = 1, value = 2.
  static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> PUT =
      unary("etcdserverpb.KV/Put");

  /// key = 1; its absent field `serializable` makes the read linearizable. Answers kvs = 2,
  /// repeated, of which each has value = 5.
  static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> RANGE =
      unary("etcdserverpb.KV/Range");

  /// Conditions = 1 with target = 2 (2 for the revision), key = 3 and revision = 6; if they hold,
  /// calls = 2, each with put = 2. Answers succeeded = 2.
  static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> TXN =
      unary("etcdserverpb.KV/Txn");

  /// Answers header = 1 with member_id = 2; version = 2; leader = 4.
  static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> STATUS =
      unary("etcdserverpb.Maintenance/Status");

  /// TTL = 1, in seconds. Answers ID = 2.
  static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> GRANT =
      unary("etcdserverpb.Lease/LeaseGrant");

  /// name = 1, lease = 2. Answers key = 2, which is there as long as the lock is held.
  static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> LOCK =
      unary("v3lockpb.Lock/Lock");

  /// key = 1.
  static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> UNLOCK =
      unary("v3lockpb.Lock/Unlock");

  private EtcdProtocol() {}
}
