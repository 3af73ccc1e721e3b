package io.cusinart.chat;

import io.cusinart.chat.clients.Client;
import io.cusinart.chat.clients.ClientListener;
import io.cusinart.chat.room.ReservedNames;
import io.cusinart.chat.room.TerminalSanitizer;
import io.cusinart.chat.room.UserId;
import io.cusinart.chat.room.UserInput;
import io.cusinart.chat.room.UserMessages;
import io.cusinart.chat.room.WireText;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The conversation with one connected user. Asks for a name until the user has one, then passes the
 * user's lines to the {@link ChatRoom}, in order and within the rate limit.
 */
final class Session extends AbstractMatchingBehavior<Session.Command> {

  sealed interface Command {}

  /** The user has written a line. */
  record LineReceived(String line) implements Command {}

  /** The user has written a line that was too long, and was dropped. */
  record LineDropped() implements Command {}

  /** The user writes no more; the session ends once all its lines are processed. */
  record InputClosed() implements Command {}

  /** The server has ended the conversation, so the lines that still wait are dropped. */
  record Disconnected() implements Command {}

  /** The user has got the name that it asked for. */
  record NameAccepted() implements Command {}

  /** The user needs another name. */
  record NameRejected(String reason) implements Command {}

  private record RateLimitPassed() implements Command {}

  private record LoginTimedOut() implements Command {}

  private record IdleTimedOut() implements Command {}

  private enum State {
    /** The user has been asked for a name. */
    CHOOSING_NAME,
    /** The room is checking the name; the user's next lines wait. */
    WAITING_FOR_NAME,
    IN_ROOM
  }

  private final UserId id;
  private final Client client;
  private final ActorRef<ChatRoom.Command> room;
  private final ChatSettings settings;
  private final TimerScheduler<Command> timers;
  private final TokenBucket rateLimit;

  /** Unprocessed lines; {@link Client} stops reading when there are too many. */
  private final Queue<String> lines = new ArrayDeque<>();

  private State state = State.CHOOSING_NAME;
  private boolean inputClosed;
  private boolean warnedOfRateLimit;
  private boolean warnedOfEncoding;

  /** Creates the session of a new connection, and asks its user for a name. */
  static Behavior<Command> create(
      UserId id, Client client, ActorRef<ChatRoom.Command> room, ChatSettings settings) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new Session(context, timers, id, client, room, settings)));
  }

  private Session(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      UserId id,
      Client client,
      ActorRef<ChatRoom.Command> room,
      ChatSettings settings) {
    super(context);
    this.timers = timers;
    this.id = id;
    this.client = client;
    this.room = room;
    this.settings = settings;
    this.rateLimit = new TokenBucket(settings.lines(), System.nanoTime());
    promptForName();
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case LineReceived(String line) -> onLineReceived(line);
      case LineDropped _ ->
          client.send(
              "*** not sent: a line has at most " + settings.lines().mostBytes() + " bytes");
      case InputClosed _ -> inputClosed = true;
      case RateLimitPassed _ -> {}
      case NameAccepted _ -> onNameAccepted();
      case NameRejected(String reason) -> onNameRejected(reason);
      case LoginTimedOut _ -> {
        return disconnect(
            "*** no name within " + format(settings.connections().login()) + ", connect again");
      }
      case IdleTimedOut _ -> {
        return disconnect("*** nothing written for " + format(settings.connections().idle()));
      }
      case Disconnected _ -> {
        return leave();
      }
    }
    return processLines();
  }

  private void onLineReceived(String line) {
    lines.add(line);
    if (state == State.IN_ROOM) {
      restartIdleTimer();
    }
  }

  private void restartIdleTimer() {
    timers.startSingleTimer(IdleTimedOut.class, new IdleTimedOut(), settings.connections().idle());
  }

  private void promptForName() {
    client.send(UserMessages.PROMPT);
    timers.startSingleTimer(
        LoginTimedOut.class, new LoginTimedOut(), settings.connections().login());
  }

  /**
   * Processes lines until none is left, or until the session must wait for the rate limit or for
   * the room.
   */
  private Behavior<Command> processLines() {
    while (state != State.WAITING_FOR_NAME && !lines.isEmpty()) {
      long waitNanos = rateLimit.takeToken(System.nanoTime());
      if (waitNanos > 0) {
        waitForRateLimit(Duration.ofNanos(waitNanos));
        return this;
      }
      if (lines.size() == 1) {
        warnedOfRateLimit = false;
      }
      if (endsSession(lines.remove())) {
        return leave();
      }
    }
    return inputClosed && state != State.WAITING_FOR_NAME ? leave() : this;
  }

  /** Delays the user's lines, and tells the user so once. No line is lost. */
  private void waitForRateLimit(Duration wait) {
    timers.startSingleTimer(RateLimitPassed.class, new RateLimitPassed(), wait);
    if (!warnedOfRateLimit) {
      warnedOfRateLimit = true;
      client.send(
          "*** more than "
              + settings.lines().perSecond()
              + " lines a second: yours are sent at that rate");
    }
  }

  /** Processes a line. Returns true if it is the command to leave. */
  private boolean endsSession(String line) {
    if (state == State.CHOOSING_NAME) {
      requestName(line);
      return false;
    }
    UserInput input = UserInput.of(TerminalSanitizer.sanitize(line));
    if (input instanceof UserInput.Quit) {
      return true;
    }
    checkEncoding(line);
    room.tell(new ChatRoom.UserWrote(id, input));
    return false;
  }

  /** Text in an unknown encoding is relayed unchanged. */
  private void checkEncoding(String line) {
    if (!warnedOfEncoding && !WireText.isUtf8(line)) {
      warnedOfEncoding = true;
      room.tell(
          new ChatRoom.SendNotice(
              id,
              "*** your text is not UTF-8, others may see wrong characters: set your terminal to UTF-8, or use nc instead of telnet"));
    }
  }

  private void requestName(String name) {
    Optional<String> refusal = name.isEmpty() ? Optional.of("") : ReservedNames.refusal(name);
    if (refusal.isEmpty()) {
      state = State.WAITING_FOR_NAME;
      room.tell(new ChatRoom.NameRequested(id, name));
      return;
    }
    client.lineProcessed();
    if (!name.isEmpty()) {
      client.send(refusal.get());
    }
    client.send(UserMessages.PROMPT);
  }

  private void onNameAccepted() {
    state = State.IN_ROOM;
    timers.cancel(LoginTimedOut.class);
    restartIdleTimer();
  }

  private void onNameRejected(String reason) {
    state = State.CHOOSING_NAME;
    timers.cancel(IdleTimedOut.class);
    client.send(reason);
    promptForName();
  }

  private Behavior<Command> disconnect(String lastLine) {
    client.send(lastLine);
    return leave();
  }

  private static String format(Duration time) {
    return time.toMinutes() > 0 ? time.toMinutes() + " minutes" : time.toSeconds() + " seconds";
  }

  /** Ends the session. The room closes the connection after the user's own last lines. */
  private Behavior<Command> leave() {
    room.tell(new ChatRoom.UserLeft(id));
    return Behaviors.stopped();
  }

  /** Forwards the input of a connection to its session. */
  record SessionListener(ActorRef<Command> session) implements ClientListener {

    @Override
    public void onLine(String line) {
      session.tell(new LineReceived(line));
    }

    @Override
    public void onLineTooLong() {
      session.tell(new LineDropped());
    }

    @Override
    public void onInputClosed() {
      session.tell(new InputClosed());
    }

    @Override
    public void onDisconnected() {
      session.tell(new InputClosed());
    }
  }
}
