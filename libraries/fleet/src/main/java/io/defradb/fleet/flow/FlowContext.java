package io.defradb.fleet.flow;

import io.defradb.replication.service.LinkServices;
import io.defradb.schedule.SerialTasks;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts that all links of a member share.
 *
 * @param tasks runs every step of the links
 * @param plan returns the plan that is in effect
 * @param round returns the number of the last round of pulls that was requested
 * @param onChange is called when the status may have changed
 */
record FlowContext(
    LinkServices services,
    SerialTasks tasks,
    HubPushes pushes,
    Supplier<FlowPlan> plan,
    LongSupplier round,
    Runnable onChange) {}
