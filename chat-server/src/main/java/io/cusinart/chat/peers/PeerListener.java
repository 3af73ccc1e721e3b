package io.cusinart.chat.peers;

import io.cusinart.chat.room.RoomEvent;
import io.cusinart.chat.room.Server;
import io.cusinart.chat.room.User;
import io.cusinart.chat.room.UserId;
import java.util.List;

/** The room, as other servers use it. Called by tasks of the {@link RoomExecutor}. */
public interface PeerListener {

  /** Returns the users of this server. */
  List<User> localUsers();

  /**
   * Replaces the users of another server.
   *
   * @param eventsLost whether some events of that server will never arrive
   */
  void onUsers(Server server, List<User> users, boolean eventsLost);

  /** Applies the next event of another server. */
  void onEvent(Server server, RoomEvent event);

  /** Removes a server that was silent for too long. */
  void onServerLost(Server server);

  /** Tells a user of this server that some of its lines never reached the named server. */
  default void onLinesMissed(UserId writer, String server) {}

  /** Tells the operator of a problem, in one line. */
  void reportProblem(String line);

  /** Answers another server. */
  PeerReply.Answer onQuestion(Message.Question question);
}
