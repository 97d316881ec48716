package dev.gamut.client.core.call;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.client.core.DelegatingSessionView;
import dev.gamut.client.core.SessionView;
import dev.gamut.model.Receipt;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.internal.SessionGaps;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Collects the session marks of the replicas that return a [QuorumPage].
///
/// The page has only what these replicas agree on, and keys that are read separately. If a session
/// recorded every mark, it would depend on the unacknowledged writes of an isolated replica. It
/// therefore records, for each origin, what any quorum of the responses includes.
final class QuorumSessionMarks implements DelegatingSessionView {
  private final SessionView session;
  private final List<Receipt> receipts = new ArrayList<>();
  private final List<Response> responses = new ArrayList<>();
  private final List<Runnable> dependencies = new ArrayList<>();

  /// A replica's receipt and the writes that the replica had. The receipt includes its mark even if
  /// the session's token has dropped the mark of the partition.
  private record Response(Receipt receipt, Frontier writes) {}

  QuorumSessionMarks(SessionView session) {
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

  @Override
  public void sawGaps(Receipt receipt, Frontier unseen) {
    responses.add(new Response(receipt, SessionGaps.upTo(receipt.seen()).minus(unseen)));
  }

  @Override
  public void dependOn(long origin) {
    dependencies.add(() -> session.dependOn(origin));
  }

  @Override
  public void updateCausalPast(CausalPast removed, CausalPast added) {
    dependencies.add(() -> session.updateCausalPast(removed, added));
  }

  /// Records in the session only the writes that any `readers` of the responding replicas are
  /// certain to have between them, so that a later quorum read can satisfy the session.
  void record(int readers) {
    int copies = receipts.size() - readers + 1;
    dependencies.forEach(Runnable::run);
    Frontier writes = writesWith(copies);
    for (Response response : responses) {
      Receipt shared = shared(response.receipt(), copies);
      session.sawGaps(shared, SessionGaps.upTo(shared.seen()).minus(writes));
    }
    receipts.forEach(receipt -> session.saw(shared(receipt, copies)));
  }

  /// Returns the writes that at least `copies` responses include.
  private Frontier writesWith(int copies) {
    Frontier[] moreThan = new Frontier[Math.max(1, copies)];
    Arrays.fill(moreThan, Frontier.EMPTY);
    for (Response response : responses) {
      Frontier carry = response.writes();
      for (int i = 0; i < moreThan.length; i++) {
        Frontier repeated = moreThan[i].meet(carry);
        moreThan[i] = moreThan[i].join(carry);
        carry = repeated;
      }
    }
    return moreThan[moreThan.length - 1];
  }

  private Receipt shared(Receipt receipt, int copies) {
    return receipt.seeing(receipt.seen().filter(dot -> holders(dot) >= copies));
  }

  private long holders(Dot dot) {
    return responses.stream()
        .filter(each -> each.receipt().seen().sequenceOf(dot.origin()) >= dot.sequence())
        .count();
  }
}
