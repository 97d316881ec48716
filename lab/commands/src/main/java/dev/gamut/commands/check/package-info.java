/// The command that checks a recorded history.
package dev.gamut.commands.check;
