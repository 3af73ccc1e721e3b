/**
 * Child JVMs that never outlive their parent, with methods to start, observe, pause and kill them.
 *
 * <p>A {@code JavaCommand} describes a process, a {@code JavaProcess} is a running one, and a
 * {@code ProcessGroup} owns several. Three mechanisms make sure that none is left behind: the
 * group's {@code close}, a shutdown hook for a parent that is interrupted, and {@code ParentWatch}
 * in the child for a parent that is killed.
 */
@NullMarked
package io.cusinart.process;

import org.jspecify.annotations.NullMarked;
