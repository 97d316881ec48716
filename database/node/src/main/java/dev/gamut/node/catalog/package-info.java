/// Catalog state machine: members, tables, replica placement and moves.
package dev.gamut.node.catalog;
