package dev.gamut.bench.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.gamut.bench.api.Protobuf;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class EtcdProtocolTest {
  private static final HexFormat HEX = HexFormat.of();

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String hex(UnknownFieldSet request) throws IOException {
    return HEX.formatHex(EtcdProtocol.PUT.streamRequest(request).readAllBytes());
  }

  @Test
  void requestsHaveTheirFieldsByNumber() throws IOException {
    assertEquals("0a016b12027677", hex(Protobuf.message(utf8("k"), utf8("vw"))));
    assertEquals("0a016b", hex(Protobuf.message(utf8("k"))), "linearizable");
    assertEquals("0a016b1005", hex(Protobuf.with(Protobuf.message(utf8("k")), 2, 5)));
    assertEquals("080a", hex(Protobuf.with(Protobuf.message(), 1, 10)));
  }

  @Test
  void aFieldCanHaveSeveralParts() throws IOException {
    ByteString part = Protobuf.message(utf8("k")).toByteString();
    UnknownFieldSet one = Protobuf.with(Protobuf.message(), 2, part);
    assertEquals("12030a016b" + "12030a016b", hex(Protobuf.with(one, 2, part)));
  }

  @Test
  void answersAreReadPastTheFieldsThatAreNotNeeded() {
    // header{revision=5} ID=7 TTL=10
    assertEquals(7, Protobuf.number(answer("0a0218051007180a"), 2));
    // header{revision=5} kvs{key="k" create_revision=2 value="vw"} count=1
    UnknownFieldSet found =
        answer("0a02" + "1805" + "1209" + "0a016b" + "1002" + "2a027677" + "2001");
    assertEquals("vw", Protobuf.bytes(Protobuf.part(found, 2), 5).toStringUtf8());
    assertFalse(answer("0a021805").hasField(2));
  }

  private static UnknownFieldSet answer(String hex) {
    return EtcdProtocol.RANGE.parseResponse(new ByteArrayInputStream(HEX.parseHex(hex)));
  }
}
