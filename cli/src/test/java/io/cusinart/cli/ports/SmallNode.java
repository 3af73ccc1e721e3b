package io.cusinart.cli.ports;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.cli.Main;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A node with all services and a heap of 128 MiB, which exits if it runs out of memory. */
final class SmallNode implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final Pattern ESTABLISHED = Pattern.compile(":(\\w{4}) \\w+:(\\w{4}) 01 ");
  private static final String SECRET = "test-secret";
  private static final String EXPIRES = "9999999999";

  /** The ports of the node. */
  enum Port {
    LOG,
    FILES,
    KVS,
    CHAT,
    DASHBOARD,
    PROBES,
    NODE
  }

  private final ProcessGroup processes = ProcessGroup.open();
  private final List<Integer> ports = FreePorts.pick(Port.values().length);
  private final JavaProcess process;

  SmallNode(Path directory) {
    String arguments =
        "node --name a --data a --port %s --http-port %s --service log --service files --service kvs --service chat --service dashboard"
            .formatted(port(Port.NODE), port(Port.PROBES));
    List<String> settings =
        List.of(
            "log-service.port=" + port(Port.LOG),
            "files.port=" + port(Port.FILES),
            "kvs.port=" + port(Port.KVS),
            "chat.port=" + port(Port.CHAT),
            "dashboard.port=" + port(Port.DASHBOARD),
            "chat.host=127.0.0.1",
            "chat.connections.per-address=1000",
            "chat.connections.login-timeout=4s",
            "chat.lines.per-second=100000",
            "kvs.stall-timeout=4s",
            "clients.stall-timeout=4s",
            "clients.idle-timeout=3s",
            "clients.allowed-hosts.0=log.example");
    process =
        processes.start(
            JavaCommand.of(Main.class)
                .quickJvm()
                .plusJvmArgs("-Xmx128m", "-XX:+ExitOnOutOfMemoryError")
                .plusJvmArgs(settings.stream().map(each -> "-Dcusinart." + each).toList())
                .withDirectory(directory)
                .withEnvironment("CUSINART_FILES_ACCESS_KEY", "test-key")
                .withEnvironment("CUSINART_FILES_SECRET_KEY", SECRET)
                .withArgs(arguments.split(" ")));
  }

  int port(Port port) {
    return ports.get(List.of(Port.values()).indexOf(port));
  }

  URI uri(Port port, String target) {
    return URI.create("http://127.0.0.1:" + port(port) + target);
  }

  JavaProcess process() {
    return process;
  }

  /** Returns the established connections of the machine, as {@link RawClient#ports} names them. */
  Set<String> connections() throws IOException {
    var established = new HashSet<String>();
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      Matcher row = ESTABLISHED.matcher(Files.exists(table) ? Files.readString(table) : "");
      while (row.find()) {
        established.add(
            Integer.parseInt(row.group(1), 16) + "-" + Integer.parseInt(row.group(2), 16));
      }
    }
    return established;
  }

  /** Returns the target of an S3 request, presigned with version 2. */
  static String signed(String method, String path) {
    try {
      Mac mac = Mac.getInstance("HmacSHA1");
      mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA1"));
      byte[] signature = mac.doFinal((method + "\n\n\n" + EXPIRES + "\n" + path).getBytes(UTF_8));
      return "%s?AWSAccessKeyId=test-key&Expires=%s&Signature=%s"
          .formatted(
              path,
              EXPIRES,
              URLEncoder.encode(Base64.getEncoder().encodeToString(signature), UTF_8));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }

  @Override
  public void close() {
    processes.close();
  }
}
