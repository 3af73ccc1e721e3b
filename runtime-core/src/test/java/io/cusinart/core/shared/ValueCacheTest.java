package io.cusinart.core.shared;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ValueCacheTest {
  private final ValueCache cache = new ValueCache(100);

  private static ValueCache.Key key(long id) {
    return new ValueCache.Key(id, "codec");
  }

  private Object load(String owner, int bytes) throws InterruptedException {
    return cache.load(owner, key(bytes), () -> new ValueCache.Loaded(new Object(), bytes));
  }

  @Test
  void theLeastRecentlyUsedValueIsEvictedButNotLoadedAgainWhileItIsInUse()
      throws InterruptedException {
    Object first = load("a", 40);
    Object second = load("a", 41);
    assertThat(cache.find(key(40))).isSameAs(first);

    load("a", 30);

    assertThat(cache.retainedBytes()).isEqualTo(70);
    assertThat(load("a", 41)).isSameAs(second);
  }

  @Test
  void theValuesOfAnOwnerThatLeftAreDropped() throws InterruptedException {
    load("a", 10);
    load("b", 20);

    cache.removeAllOf("a");

    assertThat(cache.find(key(10))).isNull();
    assertThat(cache.retainedBytes()).isEqualTo(20);
  }
}
