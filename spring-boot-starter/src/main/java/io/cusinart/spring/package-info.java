/**
 * The starter for Spring Boot, which runs a node inside an application.
 *
 * <p><b>Life cycle.</b> The node starts after all singletons have been created, and before the web
 * server, listeners and schedulers. It stops after those, and before any bean is destroyed. Outside
 * that time, the engine throws {@code RuntimeFailure.Unavailable}. Spring may fire one more tick of
 * a schedule in a replica that is shutting down; that replica logs that the task was rejected, and
 * the other replicas run it. A client with seeds waits at most 5 s for its cluster, and connects
 * again when the cluster is restarted.
 *
 * <p><b>Tasks.</b> {@code spring.threads.virtual.enabled} has no effect on tasks. A lazy reference
 * to an entity with a composite key is refused in an input or a result, unless it was loaded.
 *
 * <p><b>Exceptions.</b> With {@code cusinart.spring.unwrap-exceptions}, a handler gets a copy of an
 * exception of the application, Spring, Hibernate or Jakarta EE. If one of its fields cannot be
 * sent, as in a {@code ConstraintViolationException}, all fields are empty or null. An exception of
 * the JDK has its class, message, causes and stack trace, without other fields. Without the
 * setting, an exception handler finds an exception of the application as the cause of {@code
 * ComputationFailed}, unless another one handles {@code Exception}.
 *
 * <p><b>Settings.</b> A duration is written as {@code 30s}, {@code 30 s} or {@code PT30S}, and a
 * size as {@code 64MB}, {@code 64 MiB} or {@code 4096}. A list is a YAML list, {@code
 * a:7000,b:7000}, or has keys such as {@code seeds[0]}. An unknown key or an invalid value fails
 * the start with its file and line, and a suggestion. An unknown environment variable in a known
 * section is only a warning.
 *
 * <p><b>Defaults.</b> {@code node.name} is {@code spring.application.name} with a random suffix, or
 * without one if {@code node.data} is set; with TLS, the name comes from the certificate. {@code
 * node.wait-for-cluster} is false on a client. {@code cluster.leave-on-exit} is false, because
 * Spring closes the node. {@code serialization.exceptions} is the package of the class with the
 * annotation {@code SpringBootApplication}.
 *
 * <p><b>Health.</b> The indicator {@code cusinart} lists the node's issues in its details, and
 * warns after a minute if the replicas have formed separate clusters. On a client, it is {@code
 * DOWN} while there are no workers. A node that has ended and does not rejoin also sets the
 * liveness to {@code BROKEN}. The indicator {@code cusinartStartup} is {@code UP} once the node has
 * joined and caught up with the stores that work, and until it ends. With it in the readiness
 * group, a lost machine does not stop the requests that need no store. A replica that has lost its
 * cluster also stays ready, and rejects tasks until it has rejoined.
 */
@NullMarked
package io.cusinart.spring;

import org.jspecify.annotations.NullMarked;
