/**
 * The leases by which workers know thin clients, and the views by which these know the cluster.
 *
 * <p>{@code LeaseTable}, {@code LeaseInquiries} and {@code ViewPublisher} decide for a worker, and
 * {@code LeaseHolder}, {@code SeedRounds} and {@code ClientView} for a client. They use no thread,
 * socket or system clock. {@code LeaseService} and {@code LeaseClient} run them on a {@code
 * LeaseThread}, and connect them to the transport.
 */
@NullMarked
package io.cusinart.core.leases;

import org.jspecify.annotations.NullMarked;
