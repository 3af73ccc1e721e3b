package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.settings.SerializationSettings;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SessionPoolTest {

  private static final SerializationSettings SETTINGS =
      new SerializationSettings(List.of(), 64, 1_048_576);

  private final SessionPool pool = new SessionPool(3);

  @Test
  void sessionReleasedByOneThreadIsReusedByAnother() throws InterruptedException {
    KryoSession session = session();
    for (int threads = 0; threads < 4; threads++) {
      Thread other = Thread.ofPlatform().start(() -> pool.offer(session));
      other.join();
      assertThat(pool.poll()).isSameAs(session);
      assertThat(pool.poll()).isNull();
    }
  }

  @Test
  void fullPoolDropsSessionsAndReturnsEachOnce() {
    for (int i = 0; i < 5; i++) {
      pool.offer(session());
    }
    Set<KryoSession> taken = Collections.newSetFromMap(new IdentityHashMap<>());
    for (KryoSession next = pool.poll(); next != null; next = pool.poll()) {
      taken.add(next);
    }
    assertThat(taken).hasSize(3);
  }

  private static KryoSession session() {
    return new KryoSession(
        SETTINGS,
        ClassPolicy.of(SETTINGS.allow()),
        new ValueSerializers(SessionPoolTest.class.getClassLoader()),
        () -> false);
  }
}
