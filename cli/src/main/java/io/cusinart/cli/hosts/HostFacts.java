package io.cusinart.cli.hosts;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The values that a step of {@code host.sh} has reported. Immutable.
 *
 * @param asked the time of this machine before the step
 * @param answered the time of this machine after it
 */
record HostFacts(Map<String, String> values, Instant asked, Instant answered) {

  HostFacts {
    values = Map.copyOf(values);
  }

  /** Parses the lines {@code fact KEY VALUE}. Others may come from the user's shell. */
  static HostFacts parse(List<String> lines, Instant asked, Instant answered) {
    var values = new HashMap<String, String>();
    for (String line : lines) {
      String[] words = line.split(" ", 3);
      if (words.length == 3 && words[0].equals("fact")) {
        values.merge(words[1], words[2].strip(), (first, next) -> first + " " + next);
      }
    }
    return new HostFacts(values, asked, answered);
  }

  boolean has(String key) {
    return values.containsKey(key);
  }

  /** Returns a value; empty if it was not reported. */
  String text(String key) {
    return values.getOrDefault(key, "");
  }

  List<String> words(String key) {
    return has(key) ? List.of(text(key).split(" +", -1)) : List.of();
  }

  OptionalLong number(String key) {
    return text(key).matches("[0-9]{1,15}")
        ? OptionalLong.of(Long.parseLong(text(key)))
        : OptionalLong.empty();
  }

  /** Tests if the host's node runs and listens at its node port, the first of its ports. */
  boolean isServing() {
    return words("ports").stream().limit(1).anyMatch(words("listening")::contains);
  }

  /** Returns the address at which SSH has reached the host, or else the first that it has. */
  String visibleAddress() {
    return Stream.concat(words("connection").stream().skip(2).limit(1), words("addresses").stream())
        .filter(address -> !address.matches("127\\..*|::1|.*%.*"))
        .findFirst()
        .orElse("127.0.0.1");
  }

  /** Tests if an address is that of one of the host's interfaces. */
  boolean hasAddress(String address) {
    return Stream.concat(Stream.of(visibleAddress(), "127.0.0.1"), words("addresses").stream())
        .anyMatch(address::equals);
  }
}
