package io.cusinart.kvs.store;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Writes and reads the entries of a shard. Stateless.
 *
 * <p>A snapshot is a sequence of messages, each after its length as a varint: a header with the
 * format, the revision and the number of entries, then the entries in the order of their hashes.
 * The format is 1 plus the version of the commands applied, so a snapshot is readable by every
 * replica that can read the log.
 */
final class SnapshotCodec {

  private static final int FIRST_FORMAT = 1;
  private static final int LAST_FORMAT = FIRST_FORMAT + StoreStateMachine.VERSION;
  private static final int MAX_MESSAGE_BYTES = 1 << 30;
  private static final int MAX_VARINT_BYTES = 5;

  private static final int HEADER_FORMAT = 1;
  private static final int HEADER_REVISION = 2;
  private static final int HEADER_ENTRIES = 3;

  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int VERSION = 3;
  private static final int DEADLINE = 4;
  private static final int ABSOLUTE = 5;
  private static final int EXPIRY_CHANGES = 6;

  private SnapshotCodec() {}

  static void write(HashTrie.View entries, long revision, int commandVersion, OutputStream target)
      throws IOException {
    ByteBuf message = Unpooled.buffer();
    new ProtobufWriter(message)
        .number(HEADER_FORMAT, (long) FIRST_FORMAT + commandVersion)
        .number(HEADER_REVISION, revision)
        .number(HEADER_ENTRIES, entries.size());
    send(message, target);
    try {
      entries.visitFrom(0, entry -> writeEntry(entry, message, target));
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  private static boolean writeEntry(StoredEntry entry, ByteBuf message, OutputStream target) {
    new ProtobufWriter(message)
        .bytes(KEY, entry.key)
        .bytes(VALUE, entry.value)
        .number(VERSION, entry.version)
        .number(DEADLINE, entry.expires() ? entry.deadlineMillis : 0)
        .flag(ABSOLUTE, entry.absolute)
        .number(EXPIRY_CHANGES, entry.expiryChanges);
    try {
      send(message, target);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return true;
  }

  /** Writes a message after its length, and clears it for the next one. */
  private static void send(ByteBuf message, OutputStream target) throws IOException {
    int rest = message.readableBytes();
    for (; rest >= 0x80; rest >>>= 7) {
      target.write((rest & 0x7F) | 0x80);
    }
    target.write(rest);
    message.readBytes(target, message.readableBytes());
    message.clear();
  }

  static Keyspace read(InputStream source) throws IOException {
    long revision = 0;
    int entries = 0;
    var keys = new Keyspace();
    try {
      ProtobufReader header = receive(source);
      for (int field; (field = header.next()) != 0; ) {
        switch (field) {
          case HEADER_FORMAT -> keys.raiseCommandVersion(commandVersionOf(header.number()));
          case HEADER_REVISION -> revision = header.number();
          case HEADER_ENTRIES -> entries = header.smallNumber();
          default -> header.skip();
        }
      }
      for (int i = 0; i < entries; i++) {
        keys.restore(readEntry(receive(source)));
      }
    } catch (ProtocolFailure malformed) {
      throw new IOException("the snapshot is malformed: " + malformed.getMessage(), malformed);
    }
    keys.restoreRevision(revision);
    return keys;
  }

  private static int commandVersionOf(long format) throws IOException {
    if (format < FIRST_FORMAT || format > LAST_FORMAT) {
      throw new IOException(
          "the snapshot has format %d and this version reads up to %d; update this node"
              .formatted(format, LAST_FORMAT));
    }
    return (int) format - FIRST_FORMAT;
  }

  private static StoredEntry readEntry(ProtobufReader source) {
    byte[] key = {};
    byte[] value = {};
    long version = 0;
    long deadline = 0;
    boolean absolute = false;
    int expiryChanges = 0;
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case KEY -> key = source.bytes();
        case VALUE -> value = source.bytes();
        case VERSION -> version = source.number();
        case DEADLINE -> deadline = source.number();
        case ABSOLUTE -> absolute = source.flag();
        case EXPIRY_CHANGES -> expiryChanges = source.smallNumber();
        default -> source.skip();
      }
    }
    KeyExpiry expiry = deadline == 0 ? KeyExpiry.NEVER : new KeyExpiry(deadline, absolute);
    return new StoredEntry(key, value, StoredEntry.hashOf(key), version, expiry, expiryChanges);
  }

  private static ProtobufReader receive(InputStream source) throws IOException {
    long length = 0;
    for (int i = 0; i < MAX_VARINT_BYTES; i++) {
      int next = source.read();
      if (next < 0) {
        throw new EOFException("the snapshot ends early");
      }
      length |= (next & 0x7FL) << (7 * i);
      if (next < 0x80) {
        break;
      }
    }
    if (length > MAX_MESSAGE_BYTES) {
      throw new IOException("the snapshot has an entry of %d bytes".formatted(length));
    }
    byte[] message = source.readNBytes((int) length);
    if (message.length < length) {
      throw new EOFException("the snapshot ends early");
    }
    return new ProtobufReader(message);
  }
}
