package io.cusinart.core.execution;

import io.cusinart.api.NodeId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates the threads of a node's worker pools, which inherit nothing from the thread that happens
 * to start them. Thread-safe.
 *
 * <p>Each thread of the cpu pool has a thread group of its own. New threads join the group of their
 * creator, which shows the threads that the bodies have started.
 */
final class PoolThreads {
  static final String PREFIX = "cusinart-";

  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final ThreadGroup cpuGroup;
  private final AtomicInteger cpuThreads = new AtomicInteger();
  private final ThreadFactory virtual;

  PoolThreads(NodeId node) {
    this.cpuGroup = new ThreadGroup(PREFIX + "cpu-" + node);
    this.virtual =
        Thread.ofVirtual()
            .name(PREFIX + "blocking-" + node + "-", 1)
            .inheritInheritableThreadLocals(false)
            .factory();
  }

  Thread newCpuThread(Runnable body) {
    String name = cpuGroup.getName() + "-" + cpuThreads.incrementAndGet();
    return withLoader(
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .group(new ThreadGroup(cpuGroup, name))
            .inheritInheritableThreadLocals(false)
            .unstarted(body));
  }

  Thread newBlockingThread(Runnable body) {
    return withLoader(virtual.newThread(CarrierThreads.ofThisJvm().withReservedCarrier(body)));
  }

  private Thread withLoader(Thread thread) {
    thread.setContextClassLoader(loader);
    return thread;
  }

  /**
   * Returns, for each of these threads of the cpu pool, the live platform threads that it has
   * started, directly or not. Those of the runtime, which start on demand, are left out.
   */
  Map<Thread, List<Thread>> startedBy(List<Thread> owners) {
    var all = new Thread[2 * cpuGroup.activeCount()];
    List<Thread> others =
        Arrays.stream(all, 0, cpuGroup.enumerate(all))
            .filter(each -> !each.getName().startsWith(PREFIX))
            .toList();
    var started = new HashMap<Thread, List<Thread>>();
    for (Thread owner : owners) {
      ThreadGroup group = owner.getThreadGroup();
      started.put(
          owner,
          others.stream()
              .filter(each ->
                  group != null && !each.equals(owner) && group.parentOf(each.getThreadGroup()))
              .toList());
    }
    return started;
  }
}
