package io.cusinart.core.transport.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/** Encodes the reply of an {@link AccountGuard} for a client of HTTP/1.1 or HTTP/2. Stateless. */
public final class HttpRefusal {

  private static final String HTTP_2_PREFACE = "PRI ";
  private static final int SETTINGS = 4;
  private static final int GOAWAY = 7;
  private static final int INADEQUATE_SECURITY = 12;

  private HttpRefusal() {}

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
