/// Spark data source.
package dev.gamut.spark;
