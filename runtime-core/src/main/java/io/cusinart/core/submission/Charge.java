package io.cusinart.core.submission;

import io.cusinart.core.submission.scheduling.WorkerWindows;

/** The share of one attempt in the outstanding work of its node. */
record Charge(
    int attempt,
    long incarnation,
    long nanos,
    long sentNanos,
    WorkerWindows.Reservation reservation) {}
