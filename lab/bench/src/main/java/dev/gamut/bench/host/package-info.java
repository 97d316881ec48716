/// Hardware description, memory measurement and page cache eviction.
package dev.gamut.bench.host;
