package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionToken;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuorumSessionMarksTest {
  @ParameterizedTest
  @CsvSource({"2, 1", "2, 2", "3, 1", "3, 2", "3, 3"})
  void aWriteOfOneReplicaIsAGapOnlyIfTheOthersFormAQuorum(int responses, int holder) {
    SessionMarks session = new SessionMarks(SessionToken.EMPTY);
    QuorumSessionMarks marks = new QuorumSessionMarks(session);
    Frontier write = Frontier.ofRange(4, 5, 5);
    for (int i = 1; i <= responses; i++) {
      List<NodeId> node = List.of(new NodeId(i));
      Receipt receipt =
          new Receipt(
                  Level.Kind.EVENTUAL,
                  0,
                  node.getFirst(),
                  new PartitionId(1),
                  node,
                  node,
                  List.of(),
                  0,
                  Version.NONE)
              .seeing(SessionMark.of(4, 7));
      marks.sawGaps(receipt, i == holder ? Frontier.EMPTY : write);
      marks.saw(receipt);
    }
    marks.record(2);
    assertEquals(responses == 3 ? write : Frontier.EMPTY, session.gaps());
  }
}
