/// Redis port: connections, server commands and key queues.
package dev.gamut.gateway.redis;
