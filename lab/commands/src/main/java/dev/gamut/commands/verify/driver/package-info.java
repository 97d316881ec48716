/// HTTP, gRPC and command-line drivers of the contract test.
package dev.gamut.commands.verify.driver;
