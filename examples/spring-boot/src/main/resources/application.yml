spring.application.name: shop

management:
  endpoints.web.exposure.include: health, prometheus
  endpoint.health:
    probes.enabled: true
    # A rollout then waits until a new replica has copied the stored results.
    group.readiness.include: readinessState, cusinartStartup
    show-components: always

---
# The settings of all replicas. Without this profile, the application is a cluster of one node.
spring.config.activate.on-profile: replicas

cusinart:
  node: { port: 7000, host: auto, seeds: "shop-nodes:7000" }
  transport.actor-port: 7001
  tls: { enabled: true, directory: /etc/cusinart }
