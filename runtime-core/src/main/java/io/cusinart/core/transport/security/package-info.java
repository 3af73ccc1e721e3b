/**
 * Identities of nodes and their peers: one certificate and key for all ports of a node.
 *
 * <p>The common name of a certificate is the name of the node, its organizational units are roles,
 * and its subject alternative names are the hosts that it is valid for. The handshake rejects a
 * peer whose certificate was not issued by the cluster's authority, is not valid now, or lacks a
 * name or role.
 *
 * <p>Sessions are never resumed: every connection presents certificates, so that a replaced
 * certificate or a removed authority takes effect with the next connection.
 */
@NullMarked
package io.cusinart.core.transport.security;

import org.jspecify.annotations.NullMarked;
