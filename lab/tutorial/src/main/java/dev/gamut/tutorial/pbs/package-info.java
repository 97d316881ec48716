/// Staleness of partial quorums, compared with the model of Bailis et al..
package dev.gamut.tutorial.pbs;
