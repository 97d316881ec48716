/// Encoding of requests, responses and catalog changes.
package dev.gamut.wire;
