/// Each strategy and consistency level, with and without a network partition.
package dev.gamut.tutorial.levels;
