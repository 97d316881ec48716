/// Application of log entries to items, indexes, change feeds, locks and ledgers.
package dev.gamut.node.statemachine;
