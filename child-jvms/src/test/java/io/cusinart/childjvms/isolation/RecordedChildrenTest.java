package io.cusinart.childjvms.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recordings that a worker asks its children for. The test is at the other end of the link. */
@Timeout(60)
final class RecordedChildrenTest {
  private final RecordedChildren children = new RecordedChildren();
  private final ChildLink worker;
  private final ChildLink child;

  RecordedChildrenTest() throws IOException {
    try (var server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      worker = new ChildLink(SocketChannel.open(server.getLocalAddress()), 1 << 20);
      child = new ChildLink(server.accept(), 1 << 20);
    }
  }

  @AfterEach
  void close() {
    worker.close();
    child.close();
  }

  /** Returns the exit of the new child. */
  private CompletableFuture<Void> addChild() {
    var exit = new CompletableFuture<Void>();
    children.add(worker, exit, folders -> new ChildMessage.SetRecordings(0, folders));
    return exit;
  }

  private List<String> nextFolders() throws IOException {
    return ((ChildMessage.SetRecordings) child.receive()).folders();
  }

  @Test
  void aPresentChildFollowsOverlappingRecordingsAndItsExitEndsTheWait() throws IOException {
    CompletableFuture<Void> exit = addChild();
    var _ = children.start(Path.of("a"));
    var _ = children.start(Path.of("b"));
    CompletableFuture<Integer> count = children.stop(Path.of("a"));

    assertThat(List.of(nextFolders(), nextFolders(), nextFolders(), nextFolders()))
        .containsExactly(List.of(), List.of("a"), List.of("a", "b"), List.of("b"));
    exit.complete(null);
    assertThat(count).isCompletedWithValue(1);
  }

  @Test
  void childrenBeyondTheLimitAreCountedButNotRecorded() throws IOException {
    children.start(Path.of("a")).join();
    for (int i = 0; i <= RecordedChildren.MAX_CHILDREN; i++) {
      addChild().complete(null);
      assertThat(nextFolders()).hasSize(i < RecordedChildren.MAX_CHILDREN ? 1 : 0);
    }

    assertThat(children.stop(Path.of("a"))).isCompletedWithValue(RecordedChildren.MAX_CHILDREN + 1);
  }

  @Test
  void aChildThatWasRetiredBeforeTheStartIsNotMissed() {
    CompletableFuture<Void> exit = addChild();
    worker.close();
    var _ = children.start(Path.of("a"));
    exit.complete(null);

    assertThat(children.stop(Path.of("a"))).isCompletedWithValue(0);
  }
}
