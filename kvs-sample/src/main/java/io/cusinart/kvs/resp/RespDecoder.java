package io.cusinart.kvs.resp;

import io.cusinart.core.support.text.HttpLines;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.DecimalText;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decodes requests. Memory is taken only for bytes that have arrived, never for announced ones. An
 * argument beyond the limit is skipped, and the request gets an error as reply as soon as its
 * length is known.
 */
final class RespDecoder extends ByteToMessageDecoder {

  private static final int MAX_LINE_BYTES = 64 * 1_024;
  private static final int MAX_PARTS = 1_024 * 1_024;

  /** The limit of Redis, above which the connection is closed. */
  private static final int MAX_ANNOUNCED_BYTES = 512 * 1_024 * 1_024;

  /** Memory for an argument beside its bytes. */
  private static final int PART_BYTES = 40;

  private static final int MAX_PARTS_BEFORE_AUTH = 10;
  private static final int MAX_BYTES_BEFORE_AUTH = 16_384;

  private final int maxPartBytes;
  private final int maxRequestBytes;
  private final RequestMemory memory;
  private long countedBytes;
  private boolean restricted;
  private boolean closing;
  private long requests;

  private List<Bytes> parts = new ArrayList<>();
  private int missingParts;
  private long partBytes = -1;
  private long requestBytes;
  private long storedBytes;
  private long skipBytes;
  private @Nullable String problem;
  private boolean refused;

  /**
   * Creates a decoder.
   *
   * @param maxPartBytes length of an argument
   * @param maxRequestBytes length of all arguments of a request
   * @param memory the memory that all connections share
   */
  RespDecoder(int maxPartBytes, int maxRequestBytes, RequestMemory memory) {
    this.maxPartBytes = maxPartBytes;
    this.maxRequestBytes = maxRequestBytes;
    this.memory = memory;
  }

  /** Allows only short requests, until the client has authenticated. */
  void setRestricted(boolean restricted) {
    this.restricted = restricted;
  }

  /** Returns the number of requests so far. */
  long requests() {
    return requests;
  }

  /** Returns whether a request has begun to arrive and is not complete. */
  boolean isWithinRequest() {
    return missingParts > 0 || actualReadableBytes() > 0;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (requests == 0 && missingParts == 0 && !closing && NodeClientRefusal.appliesTo(in)) {
      closing = true;
      var _ =
          context
              .writeAndFlush(NodeClientRefusal.newFrame())
              .addListener(ChannelFutureListener.CLOSE);
    }
    if (closing) {
      in.skipBytes(in.readableBytes());
      return;
    }
    try {
      RespRequest request = read(in);
      countMemory(request == null ? storedBytes + in.readableBytes() : 0);
      if (request != null) {
        requests++;
        out.add(request);
      }
    } catch (CommandException wrong) {
      closing = true;
      in.skipBytes(in.readableBytes());
      out.add(RespRequest.malformed(wrong.text()));
    }
  }

  private void countMemory(long bytes) {
    long difference = bytes - countedBytes;
    countedBytes = bytes;
    if (difference != 0 && !memory.change(difference) && bytes > MAX_BYTES_BEFORE_AUTH) {
      throw new CommandException("ERR the server receives too many large requests at once");
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    countMemory(0);
  }

  /** Returns the next request, or null if more bytes are needed. */
  private @Nullable RespRequest read(ByteBuf in) {
    while (missingParts == 0) {
      byte[] line = readLine(in, "too big inline request");
      if (line == null) {
        return null;
      }
      if (line.length > 0 && line[0] == '*') {
        missingParts = readCount(line);
      } else {
        List<Bytes> inline = InlineCommand.split(line);
        if (!inline.isEmpty()) {
          refuseHttp(line);
          return RespRequest.of(inline);
        }
      }
    }
    while (missingParts > 0) {
      if (!readPart(in)) {
        return problem == null || refused ? null : refuse();
      }
      missingParts--;
    }
    return takeRequest();
  }

  /** Ends a connection that a web page has opened, whose body would otherwise run as commands. */
  private static void refuseHttp(byte[] line) {
    if (HttpLines.isRequest(new String(line, StandardCharsets.ISO_8859_1).strip())) {
      throw protocolError("this port is for Redis clients, not for HTTP");
    }
  }

  private RespRequest refuse() {
    refused = true;
    return new RespRequest(List.of(), problem, false);
  }

  /** Returns the request that has ended, or null if it was refused before. */
  private @Nullable RespRequest takeRequest() {
    RespRequest request = refused ? null : new RespRequest(parts, problem, false);
    refused = false;
    parts = new ArrayList<>();
    problem = null;
    requestBytes = 0;
    storedBytes = 0;
    return request;
  }

  private int readCount(byte[] line) {
    OptionalLong count = number(line);
    if (count.isEmpty() || count.getAsLong() > MAX_PARTS) {
      throw protocolError("invalid multibulk length");
    }
    if (restricted && count.getAsLong() > MAX_PARTS_BEFORE_AUTH) {
      throw protocolError("unauthenticated multibulk length");
    }
    return (int) Math.max(0, count.getAsLong());
  }

  /** Reads an argument. Returns false if more bytes are needed. */
  private boolean readPart(ByteBuf in) {
    if (partBytes < 0) {
      byte[] line = readLine(in, "too big bulk count string");
      if (line == null) {
        return false;
      }
      startPart(line);
    }
    if (skipBytes > 0) {
      int now = (int) Math.min(skipBytes, in.readableBytes());
      in.skipBytes(now);
      skipBytes -= now;
      if (skipBytes > 0) {
        return false;
      }
    } else {
      if (in.readableBytes() < partBytes + 2) {
        return false;
      }
      if (in.getShort(in.readerIndex() + (int) partBytes) != ('\r' << 8 | '\n')) {
        throw protocolError(
            "an argument does not end after its %s announced bytes".formatted(partBytes));
      }
      parts.add(Bytes.of(ByteBufUtil.getBytes(in, in.readerIndex(), (int) partBytes)));
      in.skipBytes((int) partBytes + 2);
      storedBytes += partBytes + PART_BYTES;
    }
    partBytes = -1;
    return true;
  }

  private void startPart(byte[] line) {
    if (line.length == 0 || line[0] != '$') {
      throw protocolError(
          "expected '$', got '%s'".formatted(line.length == 0 ? '\r' : (char) (line[0] & 0xFF)));
    }
    OptionalLong length = number(line);
    if (length.isEmpty() || length.getAsLong() < 0 || length.getAsLong() > MAX_ANNOUNCED_BYTES) {
      throw protocolError("invalid bulk length");
    }
    if (restricted && length.getAsLong() > MAX_BYTES_BEFORE_AUTH) {
      throw protocolError("unauthenticated bulk length");
    }
    partBytes = length.getAsLong();
    requestBytes += partBytes + PART_BYTES;
    if (partBytes > maxPartBytes) {
      problem =
          String.format(
              Locale.ROOT,
              "ERR argument of %d bytes exceeds the limit of %d (cusinart.kvs.max-value)",
              partBytes,
              maxPartBytes);
    } else if (requestBytes > maxRequestBytes) {
      problem = "ERR request of more than " + maxRequestBytes + " bytes; split it into several";
    }
    if (problem != null) {
      parts.clear();
      storedBytes = 0;
      skipBytes = partBytes + 2;
    }
  }

  /** Returns the next line without its end, or null if it is not complete. */
  private static byte @Nullable [] readLine(ByteBuf in, String tooLong) {
    int length = in.bytesBefore((byte) '\n');
    if (length > MAX_LINE_BYTES || (length < 0 && in.readableBytes() > MAX_LINE_BYTES)) {
      throw protocolError(tooLong);
    }
    if (length < 0) {
      return null;
    }
    int end = in.readerIndex() + length;
    int shown = length > 0 && in.getByte(end - 1) == '\r' ? length - 1 : length;
    byte[] line = ByteBufUtil.getBytes(in, in.readerIndex(), shown);
    in.readerIndex(end + 1);
    return line;
  }

  /** Reads the number after the first character. */
  private static OptionalLong number(byte[] line) {
    return DecimalText.parseLong(Bytes.of(Arrays.copyOfRange(line, 1, line.length)));
  }

  private static CommandException protocolError(String text) {
    return new CommandException("ERR Protocol error: " + text);
  }
}
