package dev.gamut.contract.history;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentResult;
import java.util.List;

/// A request of the constraint test and its result.
///
/// @param node the entry node
public record DocumentCall(
    String driver,
    String node,
    DocumentRequest request,
    DocumentResult result,
    long start,
    long end) {
  /// Returns whether this reports that an index is in one of some states.
  public boolean reports(ContractIndex index, String... states) {
    return request instanceof DocumentRequest.DescribeIndex described
        && described.index() == index
        && result.isOk()
        && List.of(states).contains(result.message());
  }

  /// Returns whether this is a request to create an index, whatever its outcome.
  public boolean creates(ContractIndex index) {
    return request instanceof DocumentRequest.CreateIndex created && created.index() == index;
  }

  /// Returns whether this is an operation on the documents of a group.
  public boolean uses(int group) {
    return request instanceof DocumentRequest.Operation operation && operation.group() == group;
  }

  @Override
  public String toString() {
    return Text.format("%.4f..%.4f %s %s -> %s", start / 1e9, end / 1e9, driver, request, result);
  }
}
