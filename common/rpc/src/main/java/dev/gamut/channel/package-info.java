/// The status of a request channel, which appears in released signatures. The channels are in
/// `dev.gamut.rpc`.
package dev.gamut.channel;
