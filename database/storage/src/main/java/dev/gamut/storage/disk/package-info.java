/// In-memory disk with realistic failures.
package dev.gamut.storage.disk;
