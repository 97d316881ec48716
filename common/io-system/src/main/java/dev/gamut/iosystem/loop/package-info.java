/// Event loops and worker threads.
package dev.gamut.iosystem.loop;
