package dev.gamut.gateway.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.gamut.api.v1.Table;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Degradation;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GrpcTableMessagesTest {
  /// When this fails, the message `Table` of `gamut.proto` needs a field, at its end.
  @Test
  void everyOptionHasAField() {
    List<String> fields =
        Table.getDescriptor().getFields().stream().map(FieldDescriptor::getJsonName).toList();
    for (TableOption<?> option : TableOptions.ALL) {
      assertTrue(fields.contains(option.shownName()), option::shownName);
    }
  }

  @Test
  void aTableComesBackAsItWasSent() {
    Quorums quorums = Quorums.majorities(3).with(1, 3).orSloppy();
    for (TableSpec spec :
        List.of(
            TableSpec.consensus("t").byRange("a,b", "c").withReplicas(3),
            TableSpec.leaderless("t").withReplicas(3).with(quorums).lastWriterWins(),
            TableSpec.leaderless("t").withReplicas(3).with(Degradation.NONE.withoutScans()),
            TableSpec.singleLeader("t")
                .withReplicas(5)
                .with(Acknowledgement.semiSync(3).orContinue()),
            TableOptions.MAX_VALUE_SIZE
                .set(TableSpec.local("t"), "64KiB")
                .withTtl(Duration.ofMillis(1_500))
                .with(Level.eventual()))) {
      TableSpec complete = spec.forNodes(5);
      assertEquals(complete, GrpcTableMessages.read(GrpcTableMessages.write(complete)).forNodes(5));
    }
  }
}
