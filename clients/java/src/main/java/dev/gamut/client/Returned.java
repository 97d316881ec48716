package dev.gamut.client;

/// The outcome of a write of a [ReturningTable], and the item that it returned. Immutable.
///
/// @param result the [WriteResult] or [ChangeResult]. Check it before you use the item
/// @param item the old or new item. It is empty if the item did not exist at that time, and also if
///   the write is not known to have been applied
public record Returned<R>(R result, ReadResult item) {}
