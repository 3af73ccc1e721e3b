package io.cusinart.state.internal.handles;

import io.cusinart.api.state.StateKind;
import java.util.Arrays;
import java.util.Optional;

/** The codes of kinds on the wire and on disk. A code is never reused for another kind. */
public final class StateKindCodes {

  private StateKindCodes() {}

  public static int numberOf(StateKind kind) {
    return switch (kind) {
      case G_COUNTER -> 1;
      case PN_COUNTER -> 2;
      case OR_SET -> 3;
      case OR_MAP -> 4;
      case LWW_REGISTER -> 5;
      case FLAG -> 6;
      case VERSIONED -> 7;
    };
  }

  /** Returns the kind with this code; empty if only newer versions know it. */
  public static Optional<StateKind> of(int number) {
    return Arrays.stream(StateKind.values()).filter(each -> numberOf(each) == number).findFirst();
  }

  /** Returns whether timestamps order the concurrent writes of this kind. */
  public static boolean needsClock(StateKind kind) {
    return switch (kind) {
      case OR_MAP, LWW_REGISTER, VERSIONED -> true;
      case G_COUNTER, PN_COUNTER, OR_SET, FLAG -> false;
    };
  }
}
