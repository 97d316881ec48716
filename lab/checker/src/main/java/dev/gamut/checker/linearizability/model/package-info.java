/// Models: registers, keys, queues, sets, transactions.
package dev.gamut.checker.linearizability.model;
