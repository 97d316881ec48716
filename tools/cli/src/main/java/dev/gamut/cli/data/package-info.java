/// Commands that read and write items.
package dev.gamut.cli.data;
