package io.cusinart.core.services;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RecordCodecTest {

  record Announcement(String text) {}

  @Test
  void reusingCodecEncodesAnEqualMessageOnlyOnce() {
    var codec = RecordCodec.of(Announcement.class).reusingLastEncoding();

    RecordCodec.Encoded first = codec.encode(new Announcement("a"));

    assertThat(codec.encode(new Announcement("a"))).isSameAs(first);
    assertThat(codec.encode(new Announcement("abc")).size()).isEqualTo(first.size() + 2);
  }
}
