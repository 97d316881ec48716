/// External programs and directories.
package dev.gamut.iosystem.program;
