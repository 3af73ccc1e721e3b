package io.cusinart.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.cusinart.core.Code.condition;
import static org.assertj.core.api.Assertions.assertThat;

import com.esotericsoftware.kryo.serializers.JavaSerializer;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.cusinart.core.serialization.WireMessage;
import io.cusinart.mutant.execution.BadlyNamedHelper;
import io.cusinart.mutant.execution.Blocks;
import io.cusinart.mutant.execution.ClassMessage;
import io.cusinart.mutant.execution.DeafWatcher;
import io.cusinart.mutant.execution.KeepsStatics;
import io.cusinart.mutant.execution.OpenActor;
import io.cusinart.mutant.execution.ReadsObjects;
import java.io.ObjectInput;
import java.io.ObjectOutput;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the conventions of the code base. Every rule is also run on a class that violates it. */
@Tag("slow")
final class HouseRulesTest {

  private static final Set<String> MAY_BLOCK =
      Set.of(
          // The boundary between a program and its node. The Javadoc of these methods says
          // "Blocks."
          "OperatorClient.send",
          "Stages.join",
          // On the thread of a body or a completion, until writes arrive or are given up.
          "AttemptWrites.awaitUnlessCancelled",
          "CompletionExecutor.afterWrites",
          // On the two threads that read a client of a peer actor.
          "SocketInput.handOver",
          "SocketInput.read",
          // On the thread of a console client, which waits for the answers of all nodes.
          "PeerSettingsQuery.ask",
          // The console's own thread, after it failed to accept a client.
          "ConsoleServer.pauseAfterFailure",
          // On the thread that closes the node or the supervisor, for at most a second.
          "ConsoleServer.awaitAcceptor",
          "ClusterJoiner.pauseBeforeRetry",
          "ClusterJoiner.awaitReplies",
          "MemberIncarnation.awaitMember",
          "MemberIncarnation.startFirst",
          "MemberIncarnation.terminateFailedStart",
          "ThinIncarnation.awaitListed",
          "RunningNode.await",
          "OwnAddress.find",
          "Polling.await",
          "Polling.until",
          "ProfileSeeds.findDirect",
          "ProfileSeeds.close",
          "SshTunnel.closeAndAwaitEnd",
          // On the thread that replaces a failed tunnel.
          "ProfileSeeds.reopenAfter",
          // On a separate thread, for as long as a network partition lasts.
          "ClientStarter.pauseAfter",
          "RejoinLoop.awaitNext",
          "RejoinLoop.stop",
          "NodeWatchdog.run",
          "NodeWatchdog.close",
          "NodeShutdown.awaitDone",
          "NodeShutdown.leave",
          "EngineShutdown.awaitEmpty",
          "EngineShutdown.awaitCalls",
          "ProgramTells.awaitAnswers",
          "ClusterExecutorService.awaitTermination",
          "ClusterExecutorService.invokeAny",
          "WorkerPools.drain",
          // On the thread of a task that waits for other tasks; the pool compensates for it.
          "TaskFuture.join",
          "TaskFuture.get",
          "TaskFuture.awaitUnlessCancelled",
          "NestedTasks.awaitRoom",
          "KeyedComputation.withRetries",
          "WorkerPool.awaitReclaim",
          // On the thread of a task, which its deadline interrupts, while running tasks use all
          // copies.
          "ComputationCopies.awaitLease",
          "CopyBudget.acquire",
          // On the virtual thread of a task, which its deadline interrupts, during one decoding.
          "Measured.onPlatformThread",
          // On the thread of the command `stack --threads`, and on the thread that it inspects.
          "LockOwners.probe",
          // On the thread of the command `hotspots`, until child JVMs answer or their time is over.
          "WorkerRecording.<init>",
          "WorkerRecording.stop",
          // On a pool's own thread while its queue is empty.
          "IdleThreads.awaitTask",
          "IdleThreads.awaitAndCheckBodies",
          // On a pool's own thread between two tasks, for 80 ms at most.
          "Anticipation.awaitSuccessor",
          // On the thread of a failed task, for 2 s at most.
          "InputDescriber.describe",
          // On the threads that load and unload builds, and when a worker closes.
          "BuildCleanup.awaitEnd",
          "BuildCleanup.runHooks",
          "BuildLoader.awaitRetired",
          "ProgramResources.stopProcesses",
          "WorkerSupport.close",
          "WorkerSupport.closeIdleValues",
          "BuildLoader.closeValuesExceptOf",
          "ActorHost.close",
          "ActorHost.stop",
          // On the thread of a read, or of a task that waits for an actor.
          "Read.awaitValue",
          "Turns.beginShared",
          "ActorHost.answerWithoutCalls",
          // On the thread of a factory, until the worker of an actor that it holds has replied.
          "Keepers.hold",
          // On the caller of a spawned actor, while the node's unanswered calls are at their limit.
          "SpawnedActors.admit",
          "Tells.awaitOver",
          // On the thread of a task or an actor that ends, until its ignored writes have replies.
          "OpenWrites.awaitOutcome",
          // On the thread of a task or a program that writes, close to a limit on open calls.
          "OpenWrites.awaitRoom",
          // On the thread of a user who waits for a command.
          "WriteFuture.join",
          "WriteFuture.get",
          // On a thread of its own, while a lost actor is restarted, for its timeout at most.
          "Location.replace",
          "ActorMonitor.askSpawner",
          "ActorMonitor.search",
          "ActorPlacer.place",
          // On the thread that asks for a named actor, and on those of its factory and its calls.
          "NameResolver.resolve",
          "NameLease.awaitExpiry",
          "NameLease.isHeld",
          // Before a task that may end the process.
          "CommunicationChannel.awaitSent",
          "ConnectionRegistry.close",
          // The thread that writes the logs of a service, while there is nothing to write.
          "GroupCommitLoop.awaitWork",
          "GroupCommitLoop.close",
          "ServerBinding.bind",
          "HealthServer.bind",
          "StreamManager.close",
          "StreamManager.restart",
          "ClusterTaskHandle.join");

  /** Established names that are exempt from the rule on suffixes. */
  private static final Set<String> ESTABLISHED_NAMES =
      Set.of("NodeManager", "StateManager", "StreamManager");

  private static final ArchRule NULL_MARKED =
      classes()
          .should(
              condition(
                  "live in a @NullMarked package",
                  type -> type.getPackage().isAnnotatedWith(NullMarked.class)));

  private static final ArchRule ACTORS_ARE_CLOSED =
      classes()
          .that(
              DescribedPredicate.<JavaClass>describe(
                      "are behaviors", type -> type.isAssignableTo(Behavior.class))
                  .or(
                      DescribedPredicate.describe(
                          "create a behavior",
                          type -> type.getMethods().stream().anyMatch(HouseRulesTest::isFactory))))
          .should()
          .haveModifier(JavaModifier.FINAL)
          .andShould()
          .haveOnlyPrivateConstructors();

  private static final ArchRule WATCHERS_HEAR =
      classes()
          .that()
          .areAssignableTo(AbstractMatchingBehavior.class)
          .and(callsWatch())
          .should(
              condition(
                  "override onSignal",
                  type -> type.getMethods().stream().anyMatch(m -> m.getName().equals("onSignal"))))
          .allowEmptyShould(true);

  private static final ArchRule MESSAGES_ARE_VALUES =
      classes()
          .that()
          .areAssignableTo(WireMessage.class)
          .and()
          .areNotInterfaces()
          .should()
          .beRecords()
          .orShould()
          .beEnums();

  private static final ArchRule NO_STATIC_STATE =
      fields()
          .that()
          .areStatic()
          .should(
              new ArchCondition<>("be final and of a type that is not made to be changed") {
                @Override
                public void check(JavaField item, ConditionEvents events) {
                  if (changes(item) && !item.getModifiers().contains(JavaModifier.SYNTHETIC)) {
                    events.add(SimpleConditionEvent.violated(item, item.getDescription()));
                  }
                }
              });

  private static final ArchRule NAMES =
      classes()
          .should(
              condition(
                  "have a name that says what it is",
                  type ->
                      ESTABLISHED_NAMES.contains(type.getSimpleName())
                          || !type.getSimpleName()
                              .matches(
                                  ".+(?<!Key|Trust)Manager|.+(Helper|Utils?|Impl|Base)|Abstract.+")));

  private static final ArchRule NO_JAVA_SERIALIZATION =
      noClasses()
          // These call the serialization methods of users' classes, and parse no stream.
          .that()
          .haveNameNotMatching(".*\\.serialization\\.Serial(Input|Output|Methods)(\\$.*)?")
          .should()
          .dependOnClassesThat(
              DescribedPredicate.describe(
                  "read or write Java's own serialization",
                  type ->
                      type.isAssignableTo(ObjectInput.class)
                          || type.isAssignableTo(ObjectOutput.class)
                          || type.getName().equals("java.io.Externalizable")));

  private static final ArchRule NO_JAVA_SERIALIZATION_IN_KRYO =
      noClasses()
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "com\\.esotericsoftware\\.kryo\\.serializers\\.(Java|Externalizable|Closure).*");

  private static boolean isFactory(JavaMethod method) {
    return method.getName().equals("create")
        && method.getModifiers().contains(JavaModifier.STATIC)
        && method.getRawReturnType().isEquivalentTo(Behavior.class);
  }

  private static DescribedPredicate<JavaClass> callsWatch() {
    return DescribedPredicate.describe(
        "call ActorContext.watch",
        type ->
            type.getMethodCallsFromSelf().stream()
                .anyMatch(call ->
                    call.getTarget().getOwner().isAssignableTo(ActorContext.class)
                        && call.getTarget().getName().equals("watch")));
  }

  private static boolean changes(JavaField field) {
    JavaClass type = field.getRawType();
    boolean declaredImmutable =
        List.of(List.class, Set.class, Map.class).stream().anyMatch(type::isEquivalentTo);
    boolean collection = type.isAssignableTo(Collection.class) || type.isAssignableTo(Map.class);
    return !field.getModifiers().contains(JavaModifier.FINAL)
        || (collection && !declaredImmutable)
        || type.getName().startsWith("java.util.concurrent.atomic.");
  }

  @Test
  void everyPackageIsNullMarked() {
    NULL_MARKED.check(Code.MAIN);

    Code.assertFires(NULL_MARKED, Blocks.class);
  }

  @Test
  void actorsAreFinalAndCreatedByAStaticFactory() {
    ACTORS_ARE_CLOSED.check(Code.MAIN);

    Code.assertFires(ACTORS_ARE_CLOSED, OpenActor.class);
  }

  @Test
  void actorsThatWatchOthersHandleSignals() {
    WATCHERS_HEAR.check(Code.MAIN);

    Code.assertFires(WATCHERS_HEAR, DeafWatcher.class);
  }

  @Test
  void messagesAreRecordsOrEnums() {
    MESSAGES_ARE_VALUES.check(Code.MAIN);

    Code.assertFires(MESSAGES_ARE_VALUES, ClassMessage.class);
  }

  @Test
  void onlyTheListedMethodsBlock() {
    var blocking = Blocking.blockOnlyIn(MAY_BLOCK);
    classes().should(blocking).check(Code.MAIN);

    assertThat(blocking.unused()).as("allowed to block but does not: take it off").isEmpty();
    Code.assertFires(classes().should(Blocking.blockOnlyIn(Set.of())), Blocks.OnAFuture.class);
    Code.assertFires(classes().should(Blocking.blockOnlyIn(Set.of())), Blocks.Asleep.class);
    Code.assertFires(classes().should(Blocking.blockOnlyIn(Set.of())), Blocks.ByReference.class);
  }

  @Test
  void staticFieldsAreImmutable() {
    NO_STATIC_STATE.check(Code.MAIN);

    Code.assertFires(NO_STATIC_STATE, KeepsStatics.InAField.class);
    Code.assertFires(NO_STATIC_STATE, KeepsStatics.InAnAtomic.class);
    Code.assertFires(NO_STATIC_STATE, KeepsStatics.InAMap.class);
  }

  @Test
  void typeNamesHaveNoEmptySuffixes() {
    NAMES.check(Code.MAIN);

    Code.assertFires(NAMES, BadlyNamedHelper.class);
  }

  @Test
  void javaSerializationIsNotUsed() {
    NO_JAVA_SERIALIZATION.check(Code.MAIN);

    Code.assertFires(NO_JAVA_SERIALIZATION, ReadsObjects.class);
  }

  @Test
  void mainCodeNeverUsesKryoSerializersBasedOnJavaSerialization() {
    NO_JAVA_SERIALIZATION_IN_KRYO.check(Code.MAIN);

    Code.assertFires(NO_JAVA_SERIALIZATION_IN_KRYO, UsesJavaSerializer.class);
  }

  private record UsesJavaSerializer(JavaSerializer serializer) {}
}
