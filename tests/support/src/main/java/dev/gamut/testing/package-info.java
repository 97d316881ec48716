/// Shared test code: the script runner, generators and seeds.
package dev.gamut.testing;
