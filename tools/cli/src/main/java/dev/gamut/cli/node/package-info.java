/// The commands that add, drain and remove nodes.
package dev.gamut.cli.node;
