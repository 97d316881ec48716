/// A scenario for each fallacy of distributed computing.
package dev.gamut.tutorial.fallacies;
