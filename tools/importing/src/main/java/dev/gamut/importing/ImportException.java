package dev.gamut.importing;

import dev.gamut.client.core.Reply;

/// Reports the reply that ended an import: a failure that no retry can resolve, or the last one
/// after the import has made no progress for too long.
public final class ImportException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Reply reply;

  ImportException(Reply reply) {
    super(reply.toString());
    this.reply = reply;
  }

  public Reply reply() {
    return reply;
  }
}
