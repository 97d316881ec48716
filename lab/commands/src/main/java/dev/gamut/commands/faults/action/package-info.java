/// Node faults and operator tasks of the fault test.
package dev.gamut.commands.faults.action;
