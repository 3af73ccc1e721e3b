package io.cusinart.kvs.store;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The entries of a backup file: messages in the Protocol Buffers encoding. Stateless. */
public final class BackupCodec {

  private static final int ENTRY = 1;

  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int REMAINING = 3;
  private static final int CONTINUED = 4;
  private static final int EXPIRES_AT = 5;

  private BackupCodec() {}

  /**
   * An entry, or a part of one with a large value.
   *
   * @param remainingMillis remaining time to live; -1 if the key does not expire
   * @param continued whether the value is appended to that of the entry before
   * @param expiresAtMillis expiry in milliseconds since 1970; 0 if there is none, and in older
   *     backups
   */
  public record BackupEntry(
      Bytes key, Bytes value, long remainingMillis, boolean continued, long expiresAtMillis) {

    /** Checks the parts. */
    public BackupEntry {
      requireNonNull(key, "key");
      requireNonNull(value, "value");
    }

    /** Creates an entry whose time to live begins when it is restored. */
    public BackupEntry(Bytes key, Bytes value, long remainingMillis, boolean continued) {
      this(key, value, remainingMillis, continued, 0);
    }

    /** Returns the entry with a part of the value. */
    public BackupEntry part(int from, int to) {
      Bytes part = Bytes.of(Arrays.copyOfRange(value.array(), from, to));
      return new BackupEntry(key, part, remainingMillis, from > 0, expiresAtMillis);
    }
  }

  /** Encodes an entry. */
  public static Bytes encode(BackupEntry entry) {
    // The time to live is written in any case: an empty message would be left out of a list.
    ByteBuf target = Unpooled.buffer();
    new ProtobufWriter(target)
        .bytes(KEY, entry.key().array())
        .bytes(VALUE, entry.value().array())
        .number(REMAINING, entry.remainingMillis() + 2)
        .flag(CONTINUED, entry.continued())
        .number(EXPIRES_AT, entry.expiresAtMillis());
    return Bytes.of(ByteBufUtil.getBytes(target));
  }

  /**
   * Decodes an entry.
   *
   * @throws io.cusinart.core.services.ProtocolFailure if the bytes are malformed
   */
  public static BackupEntry decode(Bytes entry) {
    return read(new ProtobufReader(entry.array()));
  }

  private static BackupEntry read(ProtobufReader source) {
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    long remainingMillis = -1;
    boolean continued = false;
    long expiresAtMillis = 0;
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case KEY -> key = Bytes.of(source.bytes());
        case VALUE -> value = Bytes.of(source.bytes());
        case REMAINING -> remainingMillis = source.number() - 2;
        case CONTINUED -> continued = source.flag();
        case EXPIRES_AT -> expiresAtMillis = source.number();
        default -> source.skip();
      }
    }
    return new BackupEntry(key, value, remainingMillis, continued, expiresAtMillis);
  }

  /** Joins encoded entries. Joined pieces can be joined again by writing one after the other. */
  public static Bytes join(List<Bytes> entries) {
    ByteBuf target = Unpooled.buffer();
    var writer = new ProtobufWriter(target);
    entries.forEach(each -> writer.bytes(ENTRY, each.array()));
    return Bytes.of(ByteBufUtil.getBytes(target));
  }

  /**
   * Decodes joined entries.
   *
   * @throws io.cusinart.core.services.ProtocolFailure if the bytes are malformed
   */
  public static List<BackupEntry> split(Bytes entries) {
    var source = new ProtobufReader(entries.array());
    var split = new ArrayList<BackupEntry>();
    for (int field; (field = source.next()) != 0; ) {
      if (field == ENTRY) {
        split.add(read(source.nested()));
      } else {
        source.skip();
      }
    }
    return split;
  }
}
