/// The implementation of each call. Start at [ClientCore].
package dev.gamut.client.core.call;
