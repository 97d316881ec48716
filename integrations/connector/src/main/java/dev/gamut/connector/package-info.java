/// Connection settings and idempotent bulk writes for connectors.
package dev.gamut.connector;
