/// Certificates, peer identity and trust.
package dev.gamut.iosystem.tls;
