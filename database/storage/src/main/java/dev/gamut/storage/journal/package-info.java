/// The journal (write-ahead log), shared by all partitions of a node.
package dev.gamut.storage.journal;
