package io.cusinart.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class FirstContactsTest {
  private final FirstContacts contacts = new FirstContacts();

  private List<Long> requestUpTo(long last) {
    return LongStream.rangeClosed(1, last).filter(contacts::request).boxed().toList();
  }

  @Test
  void eachAnswerAdmitsTheNextWaitingWorker() {
    assertThat(requestUpTo(7)).containsExactly(1L, 2L, 3L, 4L);
    assertThat(contacts.admit()).isEmpty();

    contacts.onMessageAnswered(2);

    assertThat(contacts.admit()).containsExactly(5L);
    assertThat(requestUpTo(7)).containsExactly(1L, 2L, 3L, 4L, 5L);
  }

  @Test
  void workerThatAnswersACallStopsWaiting() {
    requestUpTo(6);

    contacts.onCallAnswered(5);
    contacts.onMessageAnswered(1);

    assertThat(contacts.admit()).containsExactly(6L);
  }

  @Test
  void removedWorkersNeitherWaitNorBlockOthers() {
    requestUpTo(7);

    contacts.retainAll(Set.of(1L, 6L, 7L));

    assertThat(contacts.admit()).containsExactly(6L, 7L);
  }
}
