/// The limits, errors and outcomes that the HTTP and gRPC gateways share.
///
/// Each gateway is a client of the cluster: it translates a request to a `Call`, which the Java
/// client executes. It uses its node through [GatewayHost], so this module does not depend on
/// `dev.gamut.server`. Tests that start a node are in that module.
///
/// The HTTP port, which includes gRPC, and the Redis port each have one worker thread per event
/// loop of the node. A connection belongs to one worker. Each worker runs its own Java client on
/// the same thread, so a request is completed without changing threads. The other state is shared:
///
/// - Each port has the clients for other priorities and for large writes, each on its own thread.
/// - The Redis port has the script cache, the connection IDs and limit, and the command queues of
///   tables without an executor, so that workers do not compete for a key.
/// - The node has the request memory limit. A read reserves 4 KiB for its response, and is rejected
///   as overloaded if the actual value exceeds the limit.
/// - The node has the Redis service, which runs on the first worker. Each executor runs its groups
///   on a thread of its own.
///
/// HTTP rejects unknown JSON fields, except in flag evaluations, and unknown query parameters of
/// writes. Binary gRPC rejects an unknown field of a condition, because the write would otherwise
/// be unconditional. The gRPC methods of release 0.5.0 ignore other unknown fields, and later
/// methods reject them.
package dev.gamut.gateway;
