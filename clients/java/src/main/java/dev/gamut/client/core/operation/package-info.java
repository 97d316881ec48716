/// Routing, retries, catalog cache, client IDs.
package dev.gamut.client.core.operation;
