/// Kafka Connect source and sink.
package dev.gamut.kafka;
