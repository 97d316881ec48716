/// Loading and publishing restored tables.
package dev.gamut.backup.restore;
