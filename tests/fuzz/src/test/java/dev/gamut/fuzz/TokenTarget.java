package dev.gamut.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ApiFormats;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeWitness;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.ModelSamples;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableId;
import dev.gamut.model.TimeToLive;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Checks the tokens that applications pass back as strings: session tokens, change feed positions,
/// contexts, versions, fences, durations and client ids. Each parser may throw only its documented
/// exception, and must read back what it accepts.
///
/// After the tag `t` the input is the string itself. After any other, it is the content of a token,
/// which the target wraps in a checksum and Base64.
final class TokenTarget implements FuzzTarget {
  private static final int CHECKSUM_SIZE = 4;

  @FunctionalInterface
  private interface Parser<T> {
    T parse(String text) throws Exception;
  }

  @Override
  public List<Bytes> seeds(RandomSource random) {
    List<Bytes> seeds = new ArrayList<>();
    for (int i = 1; i <= 10; i++) {
      PartitionId partition = new PartitionId(i);
      var marks = new LinkedHashMap<>(Map.of(partition, SessionMark.of(i, 300)));
      Bytes index = new PartitionPosition(i, 0, 0, Frontier.EMPTY).encode();
      ChangeWitness witness = i % 2 == 0 ? new ChangeWitness(1, i, 1_000, i) : null;
      for (String token :
          List.of(
              new SessionToken(HybridTime.ofMillis(i), marks, i == 1, i == 2).text(),
              ChangePosition.of(new TableId(i)).with(partition, index, witness).toString(),
              ModelSamples.context(random).token())) {
        Bytes decoded = Bytes.wrap(Base64.getUrlDecoder().decode(token));
        seeds.add(Inputs.tagged('c', decoded.slice(CHECKSUM_SIZE, decoded.length())));
      }
    }
    String version = ModelSamples.version(random).token();
    String client = ApiFormats.client(7, HybridTime.ofMillis(1_000));
    for (String text : List.of(version, client, "backup:17", "90s", "3650d", "never", "now")) {
      seeds.add(Inputs.tagged('t', Bytes.utf8(text)));
    }
    return seeds;
  }

  @Override
  public boolean check(Bytes input) throws Exception {
    Bytes body = Inputs.body(input);
    String text = Inputs.tag(input) == 't' ? body.toUtf8() : wrap(body);
    var illegal = IllegalArgumentException.class;
    var malformed = MalformedException.class;
    return List.of(
            // A token that is too long loses marks or witnesses when it is written.
            check(text, illegal, each -> SessionToken.parse(each).text(), each -> each),
            check(text, illegal, each -> ChangePosition.parse(each).toString(), each -> each),
            check(text, malformed, Context::parse, Context::token),
            check(text, malformed, Version::parse, Version::token),
            check(text, illegal, TokenTarget::fence, fence -> fence.lock() + ":" + fence.token()),
            check(
                text,
                illegal,
                TimeToLive::parse,
                ttl -> ttl.isZero() ? "0" : ttl.toMillis() + "ms"),
            check(
                text,
                ApiException.class,
                each -> ApiFormats.operationId(each, 1, 1),
                id -> ApiFormats.client(id.client(), id.expires())))
        .contains(true);
  }

  private static <T> boolean check(
      String text,
      Class<? extends Exception> rejection,
      Parser<T> parser,
      Function<T, String> writer)
      throws Exception {
    T value;
    try {
      value = parser.parse(text);
    } catch (Exception e) {
      if (rejection.isInstance(e)) {
        return false;
      }
      throw e;
    }
    assertEquals(value, parser.parse(writer.apply(value)), "round trip");
    return true;
  }

  private static Condition.Fenced fence(String text) {
    return Condition.Fenced.parse(text, new Condition.Always());
  }

  private static String wrap(Bytes content) {
    Bytes token = new ByteWriter().i32(Crc32c.of(content)).raw(content).take();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token.toByteArray());
  }
}
