package io.cusinart.core.internal.names;

import io.cusinart.api.actors.ActorHandle;
import io.cusinart.core.internal.handles.NamedHandle;
import org.jspecify.annotations.Nullable;

/**
 * A call of a {@link NamedObject}. It keeps the program's call encoded, so that one of another
 * build can be explained. Immutable by convention.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record NamedCall(NamedHandle.Kind kind, byte[] call)
    implements ActorHandle.Call<Object, @Nullable Object> {

  @Override
  public @Nullable Object apply(Object actor) throws Exception {
    Object result = ((NamedObject) actor).call(kind, call);
    if (result instanceof NamedHandle.Refusal refusal && kind == NamedHandle.Kind.TELL) {
      // As a failure, it is seen by the caller's node even if the program ignores the result.
      throw refusal.temporary()
          ? new NamedFailure.NotNow(refusal.reason())
          : new NamedFailure.Refused(refusal.reason());
    }
    return result;
  }

  /** The form of a call whose result nobody reads. */
  public record Tell(NamedCall call) implements ActorHandle.Action<Object> {
    @Override
    public void accept(Object actor) throws Exception {
      var _ = call.apply(actor);
    }
  }
}
