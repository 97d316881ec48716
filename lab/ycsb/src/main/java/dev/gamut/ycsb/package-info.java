/// YCSB binding.
package dev.gamut.ycsb;
