/// Random tables, calls and commands.
package dev.gamut.contract.generator;
