package io.cusinart.chat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("pure")
final class LineDecoderTest {

  private static final int MAX_BYTES = 20;
  private static final int LINES = 1_000_000;
  private static final int LINES_PER_CONNECTION = 1_000;
  private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";
  private static final String TOO_LONG = "too long";
  private static final String INPUT_CLOSED = "input closed";

  /** Line ends, the keys that erase, and Ctrl-D: bytes that are no text. */
  private static final String SPECIAL = "\n\r\b\u007f\u0015\u0004";

  private static final List<String> LINE_ENDS =
      List.of("\n", "\r\n", "\r\u0000", "\u00c2\u0085", "\u00e2\u0080\u00a8", "\u00e2\u0080\u00a9");

  @Test
  @Tag("slow")
  void aMillionRandomLinesInRandomPiecesAreCutWhereTheyEnd() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + LINES / LINES_PER_CONNECTION; seed++) {
      var random = new Random(seed);
      var input = new StringBuilder();
      var expected = new ArrayList<String>();
      for (int i = 0; i < LINES_PER_CONNECTION; i++) {
        String line = randomLine(random);
        input.append(line).append(LINE_ENDS.get(random.nextInt(LINE_ENDS.size())));
        // About one in fifteen million random lines begins with a byte-order mark.
        String text = line.startsWith(BYTE_ORDER_MARK) ? line.substring(3) : line;
        expected.add(text.length() > MAX_BYTES ? TOO_LONG : text);
      }

      assertThat(decode(input.toString(), random))
          .as("cusinart.test.seed=%d", seed)
          .containsExactlyElementsOf(expected);
    }
  }

  private static String randomLine(Random random) {
    int length = random.nextInt(random.nextInt(20) == 0 ? 5 * MAX_BYTES : MAX_BYTES);
    var line = new StringBuilder();
    while (line.length() < length) {
      char next = (char) random.nextInt(0x100);
      // 0x85, 0xA8 and 0xA9 may complete a line end of Unicode.
      if (SPECIAL.indexOf(next) < 0 && next != 0x85 && next != 0xA8 && next != 0xA9) {
        line.append(next);
      }
    }
    return line.toString();
  }

  private static List<String> decode(String input, Random random) {
    var events = new ArrayList<String>();
    var channel = new EmbeddedChannel(new LineDecoder(MAX_BYTES), new Recorder(events));
    for (int from = 0; from < input.length(); ) {
      int to = Math.min(input.length(), from + random.nextInt(1, 200));
      byte[] piece = input.substring(from, to).getBytes(StandardCharsets.ISO_8859_1);
      channel.writeInbound(Unpooled.wrappedBuffer(piece));
      from = to;
    }
    channel.finishAndReleaseAll();
    return events;
  }

  @ParameterizedTest
  @CsvSource({
    "'abx\bc\n', abc",
    "'\b\b\u007fabc\n', abc",
    "'wrong\u0015abc\n', abc",
    "'ab\u0004c\n', abc",
    "'ab\u00c3\u00a9\bc\n', abc",
    "'ab\u00e9\bc\n', abc",
    "'\u00ef\u00bb\u00bfabc\n', abc",
    "'abc', abc"
  })
  void keysThatEditALineAndAByteOrderMarkAreNoPartOfIt(String input, String line) {
    assertThat(decode(input, new Random(1))).containsExactly(line);
  }

  @Test
  void ctrlDOnAnEmptyLineClosesTheInput() {
    assertThat(decode("abc\n\u0004", new Random(1))).containsExactly("abc", INPUT_CLOSED);
  }

  @Test
  void aLineOfTheLimitIsPassedOnWithEveryLineEndAndOneByteMoreIsNot() {
    String longest = "x".repeat(MAX_BYTES);
    for (String end : LINE_ENDS) {
      assertThat(decode(longest + end + "y" + longest + end, new Random(1)))
          .containsExactly(longest, TOO_LONG);
    }
    IntStream.range(MAX_BYTES + 1, 4 * MAX_BYTES)
        .forEach(length ->
            assertThat(decode("x".repeat(length) + "\u00c2\u0085abc\n", new Random(1)))
                .containsExactly(TOO_LONG, "abc"));
  }

  private static final class Recorder extends ChannelInboundHandlerAdapter {
    private final List<String> events;

    Recorder(List<String> events) {
      this.events = events;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object line) {
      events.add((String) line);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      assertThat(event).isEqualTo(InputClosed.INSTANCE);
      events.add(INPUT_CLOSED);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
      assertThat(thrown).isInstanceOf(TooLongFrameException.class);
      events.add(TOO_LONG);
    }
  }
}
