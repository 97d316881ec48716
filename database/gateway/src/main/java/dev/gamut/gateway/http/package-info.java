/// The HTTP API, health probes and the files of the web console.
package dev.gamut.gateway.http;
