/// Typed access to the internal options of tables. This package is not part of the public API.
@NullMarked
package dev.gamut.model.internal;

import org.jspecify.annotations.NullMarked;
