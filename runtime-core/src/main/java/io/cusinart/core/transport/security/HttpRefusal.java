package io.cusinart.core.transport.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.regex.Pattern;

/**
 * Recognizes clients of HTTP, and encodes the reply of an {@link AccountGuard} for them. Stateless.
 */
public final class HttpRefusal {

  private static final String HTTP_2_PREFACE = "PRI ";
  private static final int SETTINGS = 4;
  private static final int GOAWAY = 7;
  private static final int INADEQUATE_SECURITY = 12;

  private static final Pattern REQUEST = Pattern.compile("[A-Z]+ /\\S* HTTP/1\\.[01]|Host: \\S+");

  private HttpRefusal() {}

  /**
   * Tests if the first line that a port has accepted is one of an HTTP request, whose body a web
   * page can fill with commands. The host comes first if the port has dropped an overlong line.
   */
  public static boolean isRequest(String line) {
    return REQUEST.matcher(line).matches();
  }

  /** Returns the status 403, or for HTTP/2 a GOAWAY frame, whose text gRPC clients report. */
  public static ByteBuf encode(ByteBuf request, String reason) {
    ByteBuf reply = Unpooled.buffer();
    if (request.toString(US_ASCII).startsWith(HTTP_2_PREFACE)) {
      writeFrameHeader(reply, SETTINGS, 0);
      writeFrameHeader(reply, GOAWAY, 2 * Integer.BYTES + reason.length());
      ByteBufUtil.writeAscii(reply.writeInt(0).writeInt(INADEQUATE_SECURITY), reason);
    } else {
      ByteBufUtil.writeAscii(
          reply,
          "HTTP/1.1 403 Forbidden\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: %s\r\n\r\n%s\n"
              .formatted(reason.length() + 1, reason));
    }
    return reply;
  }

  /** Writes the header of a frame without flags, which belongs to no stream. */
  private static void writeFrameHeader(ByteBuf target, int type, int length) {
    target.writeMedium(length).writeByte(type).writeByte(0).writeInt(0);
  }
}
