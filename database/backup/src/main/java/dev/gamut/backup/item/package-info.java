/// The JSON form of items in exports and backups; replay of lost writes.
package dev.gamut.backup.item;
