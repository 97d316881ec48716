/// The recorded calls.
package dev.gamut.contract.history;
