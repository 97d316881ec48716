/// Lua scripts and their libraries.
package dev.gamut.redis.lua;
