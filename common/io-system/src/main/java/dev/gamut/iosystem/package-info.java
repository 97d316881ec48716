/// The production implementations of the interfaces in `dev.gamut.io`.
package dev.gamut.iosystem;
