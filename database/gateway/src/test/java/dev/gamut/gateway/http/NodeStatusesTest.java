package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.http.NodeStatuses.Told;
import dev.gamut.model.Member;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class NodeStatusesTest {
  private final List<CompletableFuture<Reply>> questions = new ArrayList<>();
  private final NodeStatuses statuses = new NodeStatuses(this::ask);

  private CompletableFuture<Reply> ask() {
    questions.add(new CompletableFuture<>());
    return questions.getLast();
  }

  private static Reply told(@Nullable NodeStatus status) {
    Member member = new Member(new NodeId(1), "127.0.0.1:1", "");
    return new Reply.Statuses(List.of(new Reply.MemberStatus(member, status, "")));
  }

  @Test
  void oneAnswerServesAllWhoAskMeanwhileAndSoonAfter() {
    CompletableFuture<Told> first = statuses.latest();
    assertSame(first, statuses.latest());
    questions.getFirst().complete(told(null));
    assertTrue(first.isDone());
    assertSame(first, statuses.latest());
    assertEquals(1, questions.size());
  }
}
