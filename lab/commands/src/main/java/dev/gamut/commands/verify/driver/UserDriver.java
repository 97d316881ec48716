package dev.gamut.commands.verify.driver;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Sends the requests of [Request#USER] through the interfaces of one node in turn.
final class UserDriver implements Driver {
  private final List<Driver> interfaces;
  private final AtomicInteger turn = new AtomicInteger();

  UserDriver(List<Driver> interfaces) {
    this.interfaces = interfaces;
  }

  @Override
  public String name() {
    return Request.USER + "@" + node();
  }

  @Override
  public String node() {
    return interfaces.getFirst().node();
  }

  /// Falls back to the first interface, which can express every request. It also handles client
  /// IDs, whose format differs between interfaces.
  @Override
  public ContractResult call(Request request) {
    if (request instanceof Request.NewClient
        || (request instanceof Request.Write write && write.attempt() != null)) {
      return interfaces.getFirst().call(request);
    }
    ContractResult result =
        interfaces.get(turn.getAndIncrement() % interfaces.size()).call(request);
    return result.status() == ContractStatus.UNSUPPORTED
        ? interfaces.getFirst().call(request)
        : result;
  }
}
