/// Java, HTTP, gRPC and Redis clients of the fault test.
package dev.gamut.commands.faults.client;
