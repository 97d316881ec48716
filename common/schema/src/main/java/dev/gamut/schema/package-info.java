/// Inference of exact SQL types from documents.
package dev.gamut.schema;
