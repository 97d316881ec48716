/// Per-key Paxos for conditional writes and linearizable reads on leaderless tables.
package dev.gamut.replication.paxos;
