# Build in the unpacked archive: docker build -t cusinart .
FROM eclipse-temurin:25-jre

COPY . /opt/cusinart
ENV PATH=/opt/cusinart/bin:$PATH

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
ENV CUSINART_OPTS=-Dcusinart.health.http.host=0.0.0.0

ENTRYPOINT ["/opt/cusinart/bin/cusinart"]
CMD ["node", "--name", "node-1", "--config", "/opt/cusinart/conf/cluster.toml", \
     "--data", "/var/lib/cusinart/data", "--http-port", "8080"]
