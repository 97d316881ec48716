/// Open-loop load, independent of response times.
package dev.gamut.bench.openloop;
