package io.cusinart.core.membership;

import io.cusinart.core.membership.ReachabilityGraph.Report;
import io.cusinart.core.membership.ReachabilityGraph.Vertex;
import io.cusinart.core.membership.ReachabilityGraph.Vote;
import io.cusinart.core.membership.monitoring.Deadlines;
import io.cusinart.core.membership.monitoring.Evidence;
import io.cusinart.core.membership.monitoring.MonitoringRing;
import io.cusinart.core.membership.monitoring.PortState;
import io.cusinart.core.membership.monitoring.RingMember;
import io.cusinart.core.membership.monitoring.SwimDetector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Members that run the real {@link SwimDetector} and {@link DowningPolicy}, with the default times,
 * on a model of the network and of Pekko's gossip. Time passes in ticks of the detector. Members
 * are numbered from 0, workers first, in the order of their addresses and ages; their incarnations,
 * and so their places on the ring, are random. Crashed members are silent, as after a power cut.
 */
final class SimulatedDetectors {
  private static final Duration STABLE_AFTER = Duration.ofSeconds(3);
  private static final Deadlines DEADLINES =
      new Deadlines(Duration.ofSeconds(1), Duration.ofMillis(2_800), Duration.ofSeconds(17));
  private static final int TICKS_PER_SECOND = 4;

  /** The members that one observer reports. Gossip keeps the highest version. */
  private record Reports(int version, Set<Long> subjects) {}

  private final Random random;
  private final List<Node> nodes = new ArrayList<>();
  private final Map<Long, Node> byIncarnation = new HashMap<>();
  private final boolean[][] dropped;
  private final Map<Integer, Double> removedAt = new TreeMap<>();
  private final Set<Integer> everReported = new TreeSet<>();
  private int tick;

  /** Creates a cluster whose members have run for long enough that none counts as starting. */
  SimulatedDetectors(long seed, int workers, int clients) {
    this.random = new Random(seed);
    this.dropped = new boolean[workers + clients][workers + clients];
    for (int i = 0; i < workers + clients; i++) {
      var node = new Node(new Vertex(random.nextLong(), i < workers ? Vote.WORKER : Vote.NONE, i));
      nodes.add(node);
      byIncarnation.put(node.vertex.incarnation(), node);
    }
    nodes.forEach(Node::readMembers);
    run(61);
  }

  /** Drops all messages between a member and others, in both directions. */
  void cut(int one, int... others) {
    for (int other : others) {
      dropped[one][other] = one != other;
      dropped[other][one] = one != other;
    }
  }

  /** Cuts all links between these members and the rest. */
  void partition(Set<Integer> side) {
    int[] rest = IntStream.range(0, nodes.size()).filter(each -> !side.contains(each)).toArray();
    side.forEach(each -> cut(each, rest));
  }

  void heal() {
    for (boolean[] row : dropped) {
      Arrays.fill(row, false);
    }
  }

  /** Stops a member, whose messages wait for it. */
  void pause(int member, int seconds) {
    nodes.get(member).wakesAt = tick + seconds * TICKS_PER_SECOND;
  }

  /** Lets a member run only once in a random time of up to this length. */
  void starve(int member, int maxSeconds) {
    nodes.get(member).maxGap = maxSeconds * TICKS_PER_SECOND;
  }

  /** Returns the workers that a member monitors while all are reachable. */
  List<Integer> neighborsOf(int member) {
    return nodes.get(member).ring.neighbors(_ -> true).stream()
        .filter(RingMember::worker)
        .map(each -> node(each.incarnation()).index())
        .toList();
  }

  void run(double seconds) {
    for (int end = tick + (int) (seconds * TICKS_PER_SECOND); tick < end; tick++) {
      nodes.forEach(Node::step);
    }
  }

  double seconds() {
    return (double) tick / TICKS_PER_SECOND;
  }

  /** Returns the time at which each member was first marked as down by any member. */
  Map<Integer, Double> removedAt() {
    return removedAt;
  }

  /** Returns the members that a worker has ever reported. */
  Set<Integer> everReported() {
    return everReported;
  }

  /** Returns the members that do not know that they are down. */
  List<Integer> running() {
    return nodes.stream().filter(Node::isRunning).map(Node::index).toList();
  }

  /** Returns the messages that the detector of a member has sent or answered. */
  long messagesOf(int member) {
    return nodes.get(member).messages;
  }

  private Node node(long incarnation) {
    return Objects.requireNonNull(byIncarnation.get(incarnation));
  }

  private final class Node implements SwimDetector.Effects {
    final Vertex vertex;
    final SwimDetector detector;
    final DowningPolicy policy = new DowningPolicy(STABLE_AFTER);
    final Map<Node, Reports> reports = new LinkedHashMap<>();
    final BitSet down = new BitSet();
    List<Runnable> inbox = new ArrayList<>();
    MonitoringRing ring = new MonitoringRing(0, List.of());
    List<Vertex> members = List.of();
    int ranAt = -1;
    int wakesAt;
    int maxGap = 1;
    long messages;

    Node(Vertex vertex) {
      this.vertex = vertex;
      this.detector = new SwimDetector(vertex.incarnation(), vertex.isWorker(), DEADLINES, this);
    }

    int index() {
      return vertex.upNumber();
    }

    boolean isRunning() {
      return !down.get(index());
    }

    void readMembers() {
      members =
          nodes.stream().filter(each -> !down.get(each.index())).map(each -> each.vertex).toList();
      ring =
          new MonitoringRing(
              vertex.incarnation(),
              members.stream()
                  .map(each ->
                      new RingMember(each.incarnation(), each.isWorker(), RingMember.Phase.UP))
                  .toList());
    }

    void send(Node to, Runnable message) {
      messages++;
      if (!dropped[index()][to.index()] && to.isRunning()) {
        to.inbox.add(message);
      }
    }

    /** The tick comes before the waiting messages, which is the worse order after a pause. */
    void step() {
      if (tick < wakesAt || !isRunning()) {
        return;
      }
      Duration elapsed = SwimDetector.TICK.multipliedBy(tick - ranAt);
      ranAt = tick;
      wakesAt = tick + 1 + random.nextInt(maxGap);
      var view = new SwimDetector.View(ring, reportedByOthers(), Set.of(), false);
      Evidence evidence = detector.onTick(view, elapsed.toNanos());
      if (vertex.isWorker()) {
        publish(evidence.unreachable());
      }
      if (policy.hasPendingDecisions() || !evidence.overdue().isEmpty()) {
        policy.update(graph(), vertex, evidence, false, elapsed).forEach(this::apply);
      }
      List<Runnable> received = inbox;
      inbox = new ArrayList<>();
      received.forEach(Runnable::run);
      if (random.nextBoolean()) {
        gossipTo(nodes.get(random.nextInt(nodes.size())));
      }
    }

    Map<Long, Integer> reportedByOthers() {
      var reported = new HashMap<Long, Integer>();
      reports.forEach((observer, known) -> {
        if (!observer.equals(this) && !down.get(observer.index())) {
          known.subjects().forEach(each -> reported.merge(each, 1, Integer::sum));
        }
      });
      reported.keySet().removeIf(each -> down.get(node(each).index()));
      return reported;
    }

    void publish(Set<Long> unreachable) {
      Reports before = reports.getOrDefault(this, new Reports(0, Set.of()));
      if (!before.subjects().equals(unreachable)) {
        reports.put(this, new Reports(before.version() + 1, unreachable));
        unreachable.forEach(each -> everReported.add(node(each).index()));
      }
    }

    ReachabilityGraph graph() {
      var all = new HashSet<Report>();
      reports.forEach((observer, known) -> {
        for (long each : known.subjects()) {
          if (!down.get(observer.index()) && !down.get(node(each).index())) {
            all.add(new Report(observer.vertex, node(each).vertex));
          }
        }
      });
      return new ReachabilityGraph(members, all);
    }

    /**
     * As Pekko does, tells each member that it is down, and a few others before it stops itself.
     */
    void apply(DowningPolicy.Decision decision) {
      for (Vertex each : decision.members()) {
        down.set(each.upNumber());
        removedAt.putIfAbsent(each.upNumber(), seconds());
      }
      readMembers();
      decision.members().forEach(each -> gossipTo(nodes.get(each.upNumber())));
      neighborsOf(index()).forEach(each -> gossipTo(nodes.get(each)));
    }

    /** Exchanges the state in both directions. A paused member takes no part. */
    void gossipTo(Node other) {
      if (!dropped[index()][other.index()]
          && other.isRunning()
          && other.wakesAt - tick <= other.maxGap
          && !other.equals(this)) {
        other.merge(this);
        merge(other);
      }
    }

    void merge(Node other) {
      other.reports.forEach((observer, theirs) ->
          reports.merge(observer, theirs, (a, b) -> a.version() >= b.version() ? a : b));
      int before = down.cardinality();
      down.or(other.down);
      if (down.cardinality() > before) {
        readMembers();
      }
    }

    @Override
    public void ping(long member) {
      Node subject = node(member);
      send(subject, () -> subject.send(this, () -> detector.onAnswer(member)));
    }

    @Override
    public void askHelper(long helper, long member) {
      Node asked = node(helper);
      Node subject = node(member);
      send(
          asked,
          () -> {
            boolean reached =
                !dropped[asked.index()][subject.index()]
                    && subject.isRunning()
                    && subject.wakesAt - tick < TICKS_PER_SECOND;
            asked.send(this, () -> detector.onHelperReply(helper, member, reached));
          });
    }

    @Override
    public void probePort(long member) {
      messages++;
      PortState found =
          dropped[index()][node(member).index()] ? PortState.SILENT : PortState.ACCEPTS;
      inbox.add(() -> detector.onPortProbed(member, found));
    }
  }
}
