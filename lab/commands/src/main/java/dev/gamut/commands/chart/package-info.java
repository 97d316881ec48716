/// SVG charts.
package dev.gamut.commands.chart;
