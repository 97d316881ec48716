/// The Java client API. [dev.gamut.client.Gamut] connects to a cluster and opens tables.
/// [dev.gamut.client.Documents] stores objects in a table, and [dev.gamut.client.Table] stores
/// strings and bytes.
///
/// This package is a thread-safe layer over the single-threaded `dev.gamut.client.core`, which
/// applications do not need to use. The core runs on one event loop, called *the client's own
/// thread*. Code that runs on that thread, such as a listener, must not block.
///
/// Arguments must not be null unless they are annotated `@Nullable`.
@NullMarked
package dev.gamut.client;

import org.jspecify.annotations.NullMarked;
