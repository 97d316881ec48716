package dev.gamut.gateway.redis;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;

/// Sends commands as they are typed, and shows each answer on one line with its type.
final class RespClient implements AutoCloseable {
  private final Socket socket;
  private final InputStream in;

  RespClient(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(30_000);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /// @param text a character for each byte
  void sendRaw(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  String ask(String line) throws IOException {
    sendRaw(line + "\r\n");
    return next();
  }

  /// All are sent before the first answer is read.
  List<String> pipeline(List<String> lines) throws IOException {
    sendRaw(String.join("\r\n", lines) + "\r\n");
    List<String> answers = new ArrayList<>();
    while (answers.size() < lines.size()) {
      answers.add(next());
    }
    return answers;
  }

  long number(String line) throws IOException {
    return Long.parseLong(ask(line).substring(1));
  }

  /// @throws EOFException when the node has closed the connection
  String next() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.append((char) next);
    }
    String head = line.toString().stripTrailing();
    char type = head.charAt(0);
    int count = "$*~%>".indexOf(type) < 0 ? -1 : Integer.parseInt(head.substring(1));
    if (count < 0) {
      return head;
    }
    if (type == '$') {
      return shown(Arrays.copyOf(in.readNBytes(count + 2), count));
    }
    StringJoiner parts = new StringJoiner(" ", type == '*' ? "[" : type + "[", "]");
    for (int i = 0; i < (type == '%' ? 2 * count : count); i++) {
      parts.add(next());
    }
    return parts.toString();
  }

  private static String shown(byte[] bytes) {
    StringBuilder text = new StringBuilder("\"");
    String raw = new String(bytes, StandardCharsets.ISO_8859_1);
    int start = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] < ' ') {
        text.append(raw, start, i).append("\\x").append(HexFormat.of().toHexDigits(bytes[i]));
        start = i + 1;
      }
    }
    return text + raw.substring(start) + "\"";
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
