package dev.gamut.replication.raft;

import dev.gamut.testing.TestScript;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// The stories under `src/test/resources/raft`.
class RaftStoriesTest {
  @TestFactory
  Stream<DynamicTest> stories() {
    return TestScript.in("raft", StoryCluster::new);
  }
}
