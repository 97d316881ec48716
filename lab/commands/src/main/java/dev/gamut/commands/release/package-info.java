/// Assembly of a release: the libraries of one platform, the SBOM and the third-party notices.
package dev.gamut.commands.release;
