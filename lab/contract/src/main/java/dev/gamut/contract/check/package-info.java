/// Rules that check a history against the guarantees.
package dev.gamut.contract.check;
