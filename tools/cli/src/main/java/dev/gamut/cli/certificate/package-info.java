/// The commands that create and renew certificates.
package dev.gamut.cli.certificate;
