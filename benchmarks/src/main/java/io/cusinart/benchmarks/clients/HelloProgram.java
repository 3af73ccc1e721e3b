package io.cusinart.benchmarks.clients;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/**
 * A program that connects, runs one task, prints {@link #OUTPUT} and closes. Immutable.
 *
 * @param classes the folder of its compiled classes
 */
record HelloProgram(Path source, Path classes) {

  static final String MAIN = "Hello";
  static final String OUTPUT = "result 42";

  /** Finds the cluster of {@code cusinart up}, whose workers fetch the task's class. */
  static final String CUSINART =
      """
      import io.cusinart.api.DistributedComputation;
      import io.cusinart.api.TaskContext;
      import io.cusinart.core.Cusinart;

      public class Hello {
        record Twice() implements DistributedComputation<Integer, Integer> {
          public Integer execute(Integer number, TaskContext task) {
            return 2 * number;
          }
        }

        public static void main(String[] args) {
          try (var cluster = Cusinart.connect()) {
            System.out.println("result " + cluster.engine().submit(new Twice(), 21).join());
          }
        }
      }
      """;

  /** Takes the address of a member. The members have the task's class on their class path. */
  static final String HAZELCAST =
      """
      import com.hazelcast.client.HazelcastClient;
      import com.hazelcast.client.config.ClientConfig;
      import java.io.Serializable;
      import java.util.concurrent.Callable;

      public class Hello {
        record Twice(int number) implements Callable<Integer>, Serializable {
          public Integer call() {
            return 2 * number;
          }
        }

        public static void main(String[] args) throws Exception {
          var config = new ClientConfig().setClusterName("peers");
          config.getNetworkConfig().addAddress(args[0]);
          var client = HazelcastClient.newHazelcastClient(config);
          try {
            var executor = client.getExecutorService("work");
            System.out.println("result " + executor.submit(new Twice(21)).get());
          } finally {
            client.shutdown();
          }
        }
      }
      """;

  /** Writes a program into a new folder and compiles it. The class path has no wildcards. */
  static HelloProgram compile(String text, Path folder, String classPath) throws IOException {
    Path classes = Files.createDirectories(folder.resolve("classes"));
    Path source = Files.writeString(folder.resolve(MAIN + ".java"), text);
    var errors = new ByteArrayOutputStream();
    String[] arguments = {
      "-proc:none", "-cp", classPath, "-d", classes.toString(), source.toString()
    };
    if (ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments) != 0) {
      throw new MeasurementFailure(
          "%s does not compile: %s".formatted(source, errors.toString(StandardCharsets.UTF_8)));
    }
    return new HelloProgram(source, classes);
  }
}
