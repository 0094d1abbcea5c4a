package io.defradb.fleet.service;

import io.defradb.fleet.hub.Enrolment;
import io.defradb.fleet.state.FleetState;
import java.util.List;
import java.util.stream.Stream;

/** Collects the sentences about descriptions and tokens that a member adds to its report. */
record MembershipNotices(Displacements displacements, Rejoining rejoining, Enrolment enrolment) {
  List<String> problems(FleetState state) {
    return Stream.concat(displacement(state, true), enrolment.problems().stream()).toList();
  }

  List<String> notes(FleetState state) {
    return Stream.concat(displacement(state, false), rejoining.problem().stream()).toList();
  }

  private Stream<String> displacement(FleetState state, boolean isProblem) {
    return displacements
        .notice(state)
        .filter(it -> it.isProblem() == isProblem)
        .map(Displacements.Notice::text)
        .stream();
  }
}
