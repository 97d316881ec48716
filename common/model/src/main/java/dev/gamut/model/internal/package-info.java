/// Model types that only Gamut itself uses. This package is not part of the public API.
@NullMarked
package dev.gamut.model.internal;

import org.jspecify.annotations.NullMarked;
