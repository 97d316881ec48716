/// Directories, S3 and encryption.
package dev.gamut.backup.storage;
