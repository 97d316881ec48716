/// Global index rows and queries.
package dev.gamut.client.core.index;
