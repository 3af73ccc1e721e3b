/** The starter for Spring Boot, which runs a node inside an application. */
@NullMarked
package io.cusinart.spring;

import org.jspecify.annotations.NullMarked;
