package dev.gamut.client.core.call;

import dev.gamut.base.Dot;
import dev.gamut.client.core.DelegatingSessionView;
import dev.gamut.client.core.SessionView;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import java.util.ArrayList;
import java.util.List;

/// Collects the session marks of the replicas that return a [QuorumPage].
///
/// The page has only what these replicas agree on, and keys that are read separately. If a session
/// recorded every mark, it would depend on the unacknowledged writes of an isolated replica. It
/// therefore records, for each origin, what any quorum of the responses includes.
final class QuorumMarks implements DelegatingSessionView {
  private final SessionView session;
  private final List<Receipt> receipts = new ArrayList<>();

  QuorumMarks(SessionView session) {
    this.session = session;
  }

  @Override
  public SessionView session() {
    return session;
  }

  @Override
  public void saw(Receipt receipt) {
    receipts.add(receipt);
  }

  /// Passes the receipts to the session, once the page is complete.
  void record(int readers) {
    int copies = receipts.size() - readers + 1;
    for (Receipt receipt : receipts) {
      List<Dot> shared =
          receipt.seen().dots().stream().filter(dot -> holders(dot) >= copies).toList();
      session.saw(receipt.seeing(new SessionMark(shared)));
    }
  }

  private long holders(Dot dot) {
    return receipts.stream()
        .filter(each -> each.seen().sequenceOf(dot.origin()) >= dot.sequence())
        .count();
  }
}
