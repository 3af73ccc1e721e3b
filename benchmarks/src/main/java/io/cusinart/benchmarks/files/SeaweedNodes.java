package io.cusinart.benchmarks.files;

import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * SeaweedFS with three copies on the loopback interface: one process with master, filer, S3 port
 * and a volume server, and two further volume servers.
 */
final class SeaweedNodes implements AutoCloseable {

  private final Path weed;
  private final BenchJvms scratch;
  private final List<Integer> ports = FreePorts.pick(12);
  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final Thread onExit = new Thread(() -> processes.forEach(Process::destroyForcibly));

  SeaweedNodes(Path weed, Path parent) {
    this.weed = weed.toAbsolutePath();
    this.scratch = new BenchJvms("seaweedfs", parent);
    Runtime.getRuntime().addShutdownHook(onExit);
  }

  /** Starts the processes, and returns a client of the S3 port, which may not be open yet. */
  SigningClient start() throws IOException {
    Files.writeString(
        scratch.directory().resolve("s3.json"),
        """
        {"identities": [{"name": "bench", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(SigningClient.ACCESS_KEY, SigningClient.SECRET_KEY));
    run(
        "v0",
        "server -s3 -s3.config=s3.json -s3.port.iceberg=0 -master.telemetry=false"
            + " -master.defaultReplication=002 -master.volumeSizeLimitMB=1024 -volume.max=100"
            + " -filer.localSocket=filer.sock -s3.localSocket=s3.sock"
            + portsOf("master.", 0)
            + portsOf("volume.", 2)
            + portsOf("filer.", 4)
            + portsOf("s3.", 6));
    for (int i = 1; i <= 2; i++) {
      String master = "127.0.0.1:" + ports.get(0) + "." + ports.get(1);
      run("v" + i, "volume -max=100 -master=" + master + portsOf("", 6 + 2 * i));
    }
    return new SigningClient(ports.get(6));
  }

  private String portsOf(String part, int index) {
    return " -%sport=%s -%sport.grpc=%s"
        .formatted(part, ports.get(index), part, ports.get(index + 1));
  }

  private void run(String name, String arguments) throws IOException {
    Files.createDirectory(scratch.directory().resolve(name));
    var command = new ArrayList<>(List.of(weed.toString(), "-logdir=."));
    command.addAll(List.of(arguments.split(" ", -1)));
    command.addAll(List.of("-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-dir=" + name));
    processes.add(
        new ProcessBuilder(command)
            .directory(scratch.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(scratch.directory().resolve(name + ".log").toFile())
            .start());
  }

  @Override
  public void close() {
    processes.forEach(each -> each.destroyForcibly().onExit().join());
    Runtime.getRuntime().removeShutdownHook(onExit);
    scratch.close();
  }
}
