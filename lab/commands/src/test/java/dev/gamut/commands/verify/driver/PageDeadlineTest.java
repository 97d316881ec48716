package dev.gamut.commands.verify.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PageDeadlineTest {
  @Test
  void onlyTheTimeoutOfTheLatestPageClosesTheStream() throws IOException {
    List<Runnable> timeouts = new ArrayList<>();
    StringReader stream = new StringReader("ab");
    new PageDeadline(timeouts::add, stream).restart();
    timeouts.getFirst().run();
    assertEquals('a', stream.read());
    timeouts.getLast().run();
    assertThrows(IOException.class, stream::read);
  }
}
