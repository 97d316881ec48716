/// Takes and reads snapshots with blocking calls. Internal: applications use
/// [dev.gamut.client.Snapshot].
@NullMarked
package dev.gamut.client.snapshot;

import org.jspecify.annotations.NullMarked;
