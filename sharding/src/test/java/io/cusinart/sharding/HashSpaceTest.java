package io.cusinart.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.sharding.HashSpace.Node;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests where keys and shards belong. */
final class HashSpaceTest {

  private static final HashSpace SPACE = new HashSpace(12, 3);

  private static int shardOf(String key) {
    return SPACE.shardOf(key.getBytes(StandardCharsets.UTF_8));
  }

  private static List<Node> nodes(long seed, int count) {
    var random = new Random(seed);
    return LongStream.range(0, count).mapToObj(_ -> new Node(random.nextLong(), 1, "")).toList();
  }

  private static List<Long> owners(HashSpace space, int shard, List<Node> nodes) {
    return space.ownersOf(shard, nodes).stream().map(Node::id).toList();
  }

  @Test
  void keysStayInTheirShardsForEver() {
    assertThat(List.of(shardOf("a"), shardOf("user:7"), shardOf(""), shardOf("é")))
        .isEqualTo(List.of(11, 10, 2, 3));
  }

  @Test
  void keysWithTheSamePartInBracesShareAShard() {
    assertThat(shardOf("{user:7}:name")).isEqualTo(shardOf("user:7"));
    assertThat(shardOf("x{user:7}{b}")).isEqualTo(shardOf("user:7"));
    assertThat(shardOf("{}a")).isNotEqualTo(shardOf("{}b"));
  }

  @Test
  void shardsHaveSimilarNumbersOfKeys() {
    int[] keys = new int[12];
    for (int i = 0; i < 12_000; i++) {
      keys[shardOf("key-" + i)]++;
    }

    assertThat(Arrays.stream(keys).boxed()).allMatch(count -> count > 850 && count < 1_150);
  }

  @Test
  void oneNodeMoreMovesOnlyItsShareOfTheReplicas() {
    var space = new HashSpace(1_200, 3);
    for (int count = 4; count <= 10; count++) {
      List<Node> after = nodes(count, count + 1);
      List<Node> before = after.subList(0, count);
      int moved = 0;
      for (int shard = 0; shard < space.shards(); shard++) {
        List<Long> now = owners(space, shard, after);
        List<Long> then = owners(space, shard, before);
        List<Long> added = now.stream().filter(each -> !then.contains(each)).toList();
        assertThat(added).isSubsetOf(List.of(after.getLast().id()));
        moved += added.size();
      }

      assertThat(moved / (3.0 * space.shards())).isBetween(0.8 / (count + 1), 1.2 / (count + 1));
    }
  }

  @Test
  void nodeOfTwiceTheWeightOwnsTwiceAsMuch() {
    var space = new HashSpace(3_000, 1);
    var nodes = new ArrayList<>(nodes(5, 3));
    nodes.set(0, new Node(nodes.getFirst().id(), 2, ""));
    long owned = 0;
    for (int shard = 0; shard < space.shards(); shard++) {
      owned += owners(space, shard, nodes).contains(nodes.getFirst().id()) ? 1 : 0;
    }

    assertThat(owned).isBetween(1_400L, 1_600L);
  }

  @Test
  void replicasAreOnDifferentLabelsWherePossible() {
    var nodes = new ArrayList<Node>();
    for (Node each : nodes(9, 9)) {
      nodes.add(new Node(each.id(), 1, "rack-" + nodes.size() % 3));
    }
    for (int shard = 0; shard < 12; shard++) {
      assertThat(SPACE.ownersOf(shard, nodes).stream().map(Node::label).distinct()).hasSize(3);
      assertThat(SPACE.ownersOf(shard, nodes.subList(0, 2))).hasSize(2);
    }
  }

  @Test
  void numbersOutOfRangeAreRefusedWithTheLimit() {
    assertThatThrownBy(() -> new HashSpace(0, 3)).hasMessageContaining("1 to 16384 but is 0");
    assertThatThrownBy(() -> new HashSpace(12, 8)).hasMessageContaining("1 to 7 but is 8");
  }

  @Test
  void threeNodesLeadFourOfTwelveShardsEach() {
    for (long seed = 1; seed <= 100; seed++) {
      List<HashSpace.Node> three =
          new Random(seed).longs(3).mapToObj(id -> new HashSpace.Node(id, 1, "")).toList();
      List<HashSpace.Node> leaders = new HashSpace(12, 3).leadersOf(three);

      assertThat(three)
          .as("seed %d", seed)
          .allMatch(each -> Collections.frequency(leaders, each) == 4);
    }
  }
}
