/// File I/O.
package dev.gamut.iosystem.disk;
