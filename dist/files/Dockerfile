# Build in the unpacked archive: docker build -t cusinart .
FROM eclipse-temurin:25-jre

# As process 1, the JVM would leave the orphaned processes of tasks and programs as zombies.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends 'tini=0.19.*' \
 && rm -rf /var/lib/apt/lists/*

COPY . /opt/cusinart
ENV PATH=/opt/cusinart/bin:$PATH

# Unless that section was edited, the probes stay reachable when a user replaces CUSINART_OPTS.
RUN sed -z -i 's/\(\[health.http]\n# enabled = true\n\)# \(host = "0.0.0.0"\n# port = 8080\n\n\)/\1\2/' \
    /opt/cusinart/conf/cluster.toml

# The last command creates the AOT caches, which thereby become part of the image.
RUN groupadd --gid 10001 cusinart \
 && useradd --uid 10001 --gid 10001 --home-dir /var/lib/cusinart --no-create-home cusinart \
 && install -d -o cusinart -g cusinart -m 0700 /var/lib/cusinart \
 && CUSINART_TRAINING=foreground cusinart --version

USER 10001:10001
WORKDIR /var/lib/cusinart
VOLUME /var/lib/cusinart

# The node, its actor system, and /live, /ready and /metrics.
EXPOSE 7000 7001 8080
# For nodes with another settings file.
ENV CUSINART_OPTS=-Dcusinart.health.http.host=0.0.0.0

ENTRYPOINT ["/usr/bin/tini", "-s", "--", "/opt/cusinart/bin/cusinart"]
CMD ["node", "--name", "node-1", "--config", "/opt/cusinart/conf/cluster.toml", \
     "--data", "/var/lib/cusinart/data", "--http-port", "8080"]
