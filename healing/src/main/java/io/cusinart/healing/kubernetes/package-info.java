/** The provisioner for nodes that are the pods of a StatefulSet of Kubernetes. */
@NullMarked
package io.cusinart.healing.kubernetes;

import org.jspecify.annotations.NullMarked;
