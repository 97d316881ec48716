/// Requests, results and faults, in terms that all interfaces share.
package dev.gamut.contract.driver;
