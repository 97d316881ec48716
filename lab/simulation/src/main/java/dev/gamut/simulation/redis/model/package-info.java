/// The generator of Redis commands, and the model that predicts their replies.
package dev.gamut.simulation.redis.model;
