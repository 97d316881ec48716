/// Request validation: privileges, limits, catalog version.
package dev.gamut.node.request;
