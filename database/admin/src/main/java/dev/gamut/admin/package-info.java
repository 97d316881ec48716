/// Cluster health, advice and lost writes, for the command line and HTTP.
package dev.gamut.admin;
