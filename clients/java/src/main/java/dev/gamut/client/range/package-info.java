/// Deletes ranges by composing calls of the client core, for the Java client and the gateway.
/// Internal: applications use [dev.gamut.client.Table].
@NullMarked
package dev.gamut.client.range;

import org.jspecify.annotations.NullMarked;
