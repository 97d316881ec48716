/// Typed access to the figures of a node's status. This package is not part of the public API.
@NullMarked
package dev.gamut.wire.report;

import org.jspecify.annotations.NullMarked;
