/// Redis commands and transactions.
package dev.gamut.redis.command;
