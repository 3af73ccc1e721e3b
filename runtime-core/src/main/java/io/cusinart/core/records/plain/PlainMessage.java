package io.cusinart.core.records.plain;

/**
 * A frequent message that {@code RecordCodec} maps without an intermediate tree. It is a record of
 * booleans, ints, longs, strings, byte arrays, lists and further such records, none of them null,
 * so it needs no type tags. Components that are 0, false or empty are omitted, and are read back as
 * such.
 */
public interface PlainMessage {}
