import io.cusinart.kvs.BlockingKvsClient;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsValue;
import io.cusinart.kvs.store.Bytes;
import java.time.Duration;
import java.util.UUID;

/**
 * Keeps the sessions of a web site in the key-value store of {@code cusinart up --nodes 3 --service
 * kvs}. Run it with {@code cusinart submit examples/Sessions.java [USER]}.
 */
public class Sessions {

  static final Duration IDLE_TIME = Duration.ofMinutes(30);

  public static void main(String[] args) {
    String user = args.length > 0 ? args[0] : "ada";
    // tag::sessions
    try (KvsClient client = KvsClient.connect()) {
      BlockingKvsClient store = client.blocking();

      // A login creates a session, which expires unless it is used.
      Bytes session = Bytes.of("session:" + UUID.randomUUID());
      store.put(session, Bytes.of(user), IDLE_TIME);
      long logins = store.increment(Bytes.of("logins:" + user), 1);
      System.out.println("login " + logins + " of " + user);

      // Each request finds its user, and extends the session.
      System.out.println("request of " + store.get(session).map(KvsValue::text).orElse("nobody"));
      store.expire(session, IDLE_TIME);

      // A logout ends it.
      store.delete(session);
      System.out.println("open sessions: " + store.scan("session:*").count());
    }
    // end::sessions
  }
}
