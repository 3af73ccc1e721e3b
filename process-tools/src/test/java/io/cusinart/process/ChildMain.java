package io.cusinart.process;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;

/** The main class of child processes in these tests. The first argument selects the behavior. */
final class ChildMain {

  private ChildMain() {}

  public static void main(String[] args) throws InterruptedException {
    ParentWatch.exitWithParent();
    switch (args[0]) {
      case "say" -> say(args);
      case "tick" -> tick();
      case "flood" -> flood(Integer.parseInt(args[1]));
      case "long-line" -> System.out.println("x".repeat(Integer.parseInt(args[1])));
      case "stay" -> waitForever();
      case "unstoppable" -> ignoreSigterm();
      case "parent" -> startChild(args);
      default -> throw new IllegalArgumentException(args[0]);
    }
  }

  static JavaCommand command(String... args) {
    return JavaCommand.of(ChildMain.class).quickJvm().withName(args[0]).withArgs(args);
  }

  private static void say(String[] args) {
    for (int i = 2; i < args.length; i++) {
      System.out.println(args[i]);
    }
    System.exit(Integer.parseInt(args[1]));
  }

  private static void tick() {
    for (long i = 0; ; i++) {
      System.out.println("tick " + i);
      LockSupport.parkNanos(2_000_000);
    }
  }

  private static void flood(int lines) {
    for (int i = 0; i < lines; i++) {
      System.out.println("line " + i);
    }
  }

  private static void waitForever() throws InterruptedException {
    System.out.println("ready");
    new CountDownLatch(1).await();
  }

  /** Starts a shutdown on SIGTERM that never ends. */
  private static void ignoreSigterm() throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              System.out.println("heard SIGTERM");
              awaitForever(never);
            }));
    System.out.println("ready");
    never.await();
  }

  private static void awaitForever(CountDownLatch never) {
    try {
      never.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts its own child, with or without {@link ParentWatch}, and waits. */
  private static void startChild(String[] args) throws InterruptedException {
    JavaCommand child = command("stay");
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess started = group.start(args[1].equals("watched") ? child : child.unwatched());
      started.onLine(line -> System.out.println("child " + started.pid() + " " + line));
      new CountDownLatch(1).await();
    }
  }
}
