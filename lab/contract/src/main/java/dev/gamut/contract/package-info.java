/// The contract test, which checks the guarantees using only what clients observe. See
/// `lab/contract/README.md`.
package dev.gamut.contract;
