/** The files of replicas: logs, snapshots and small records. Not part of the API. */
@NullMarked
package io.cusinart.sharding.internal.storage;

import org.jspecify.annotations.NullMarked;
