/// How an empty node finds its cluster and ID through seeds.
package dev.gamut.server.discovery;
