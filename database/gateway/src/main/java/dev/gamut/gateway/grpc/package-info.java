/// The gRPC API.
package dev.gamut.gateway.grpc;
