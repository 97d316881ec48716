/// Checker for leases and fencing tokens.
package dev.gamut.checker.lock;
