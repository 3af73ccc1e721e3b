import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.program.PerWorker;
import io.cusinart.dataflow.Dataset;
import software.amazon.awssdk.auth.credentials.*;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;
import static java.nio.charset.StandardCharsets.UTF_8;

// snippet: DataCookbookTest#s3

void main(String[] args) throws IOException {
  List<String> keys =
      Files.readAllLines(Path.of(args[1])).stream().map(line -> line.split("=", 2)[1].replace("'", "")).toList();
  var server = new S3Server(args[0], "eu-west-1", keys.get(0), keys.get(1));
  try (var cluster = Cusinart.connect()) {
    List<String> lines = lines(cluster.engine(), server, "remote", "2026/").toList();
    IO.println(lines.stream().collect(Collectors.toMap(line -> line, _ -> 1, Integer::sum, TreeMap::new)));
  }
}
