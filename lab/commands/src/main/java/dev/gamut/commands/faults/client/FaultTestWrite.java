package dev.gamut.commands.faults.client;

/// A write to one key. Several steps together form a transaction.
public sealed interface FaultTestWrite {
  String table();

  String key();

  /// Adds to an item that is a number. The write is rejected if the result would be negative.
  record Add(String table, String key, long amount) implements FaultTestWrite {}

  /// Appends an element to an [WriteIdDocument] document, which is created if it does not exist.
  record Append(String table, String key, String element) implements FaultTestWrite {}

  /// Replaces the value with a string.
  record Put(String table, String key, String text) implements FaultTestWrite {}
}
