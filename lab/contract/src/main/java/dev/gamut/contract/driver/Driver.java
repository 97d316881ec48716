package dev.gamut.contract.driver;

/// A blocking client of one interface and one entry node. Several threads call it concurrently.
public interface Driver {
  /// Returns a unique name for histories, such as `http@n1`.
  String name();

  /// Returns the entry node, such as `n1`.
  String node();

  /// Sends a request and waits for its result. Failures are results, not exceptions. Returns
  /// [ContractStatus#UNSUPPORTED], and sends nothing, if the interface cannot express the whole
  /// request.
  ContractResult call(Request request);

  /// Sends a request of the constraint test, as [#call(Request)] does.
  default DocumentResult call(DocumentRequest request) {
    return DocumentResult.UNSUPPORTED;
  }
}
