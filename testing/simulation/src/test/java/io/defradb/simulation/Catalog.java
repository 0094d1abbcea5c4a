package io.defradb.simulation;

import io.defradb.simulation.fault.DeadHubs;
import io.defradb.simulation.fault.FullDisks;
import io.defradb.simulation.fault.Kills;
import io.defradb.simulation.fault.OneAccident;
import io.defradb.simulation.fault.Partitions;
import io.defradb.simulation.fault.PowerCuts;
import io.defradb.simulation.fault.Reinstallations;
import io.defradb.simulation.fault.RepeatedCommits;
import io.defradb.simulation.fault.Restores;
import io.defradb.simulation.fault.Revocations;
import io.defradb.simulation.fault.SlowLinks;
import io.defradb.simulation.feature.AgedDevices;
import io.defradb.simulation.feature.Counters;
import io.defradb.simulation.feature.Cuts;
import io.defradb.simulation.feature.Deletes;
import io.defradb.simulation.feature.Erasures;
import io.defradb.simulation.feature.Evictions;
import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.feature.Fetches;
import io.defradb.simulation.feature.Filters;
import io.defradb.simulation.feature.ForgettingHubs;
import io.defradb.simulation.feature.Joins;
import io.defradb.simulation.feature.Keys;
import io.defradb.simulation.feature.Moves;
import io.defradb.simulation.feature.NarrowerFlows;
import io.defradb.simulation.feature.NewFields;
import io.defradb.simulation.feature.NewKey;
import io.defradb.simulation.feature.NewLabels;
import io.defradb.simulation.feature.ProtectedDocuments;
import io.defradb.simulation.feature.ProtectedFields;
import io.defradb.simulation.feature.SeveralHubs;
import io.defradb.simulation.feature.Sink;
import io.defradb.simulation.feature.Source;
import io.defradb.simulation.feature.StrayWrites;
import io.defradb.simulation.feature.UsedDocuments;
import io.defradb.simulation.feature.WithoutFleet;
import io.defradb.simulation.feature.Writes;
import io.defradb.simulation.lake.Compactions;
import io.defradb.simulation.lake.HubSwitches;
import io.defradb.simulation.lake.Lake;
import io.defradb.simulation.lake.LostTails;
import io.defradb.simulation.lake.Masks;
import io.defradb.simulation.lake.MorePartitions;
import io.defradb.simulation.lake.NewTopics;
import io.defradb.simulation.lake.OffsetChanges;
import io.defradb.simulation.lake.SourceFilter;
import io.defradb.simulation.lake.TaskKills;
import io.defradb.simulation.lake.Truncations;
import io.defradb.simulation.lake.VersionSwitches;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.World;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Lists the features and faults of the simulation, in the order in which they change the setup. */
enum Catalog {
  WITHOUT_FLEET(WithoutFleet::new, 20, 1),
  SOURCE(Source::new, 50, 0),
  FORGETTING_HUBS(ForgettingHubs::new, 25, 0),
  WRITES(Writes::new, 100, 10),
  KEYS(Keys::new, 50, 4),
  NEW_KEY(NewKey::new, 30, 3),
  USED_DOCUMENTS(UsedDocuments::new, 25, 2),
  COUNTERS(Counters::new, 60, 5),
  FILTERS(Filters::new, 60, 0),
  MOVES(Moves::new, 50, 2),
  STRAY_WRITES(StrayWrites::new, 45, 1),
  DELETES(Deletes::new, 40, 1),
  PROTECTED_DOCUMENTS(ProtectedDocuments::new, 25, 3),
  PROTECTED_FIELDS(ProtectedFields::new, 25, 2),
  SEVERAL_HUBS(SeveralHubs::new, 60, 0),
  JOINS(Joins::new, 40, 1),
  NEW_FIELDS(NewFields::new, 40, 1),
  NARROWER_FLOWS(NarrowerFlows::new, 30, 1),
  EVICTIONS(Evictions::new, 45, 0),
  AGED_DEVICES(AgedDevices::new, 50, 0),
  CUTS(Cuts::new, 45, 0),
  FETCHES(Fetches::new, 50, 2),
  ERASURES(Erasures::new, 40, 1),

  SINK(Sink::new, 30, 2),

  ONE_ACCIDENT(OneAccident::new, 30, 0),
  KILLS(Kills::new, 60, 2),
  PARTITIONS(Partitions::new, 70, 3),
  SLOW_LINKS(SlowLinks::new, 40, 1),
  FULL_DISKS(FullDisks::new, 30, 1),
  REPEATED_COMMITS(RepeatedCommits::new, 30, 2),
  POWER_CUTS(PowerCuts::new, 45, 2),
  RESTORES(Restores::new, 45, 3),
  DEAD_HUBS(DeadHubs::new, 45, 2),
  REVOCATIONS(Revocations::new, 30, 1),
  REINSTALLATIONS(Reinstallations::new, 30, 1),
  NEW_LABELS(NewLabels::new, 30, 1),
  LAKE(Lake::new, 80, 12),
  SOURCE_FILTER(LAKE, SourceFilter::new, 30, 0),
  TASK_KILLS(LAKE, TaskKills::new, 60, 4),
  HUB_SWITCHES(LAKE, HubSwitches::new, 50, 1),
  OFFSET_CHANGES(LAKE, OffsetChanges::new, 45, 2),
  MORE_PARTITIONS(LAKE, MorePartitions::new, 50, 3),
  NEW_TOPICS(LAKE, NewTopics::new, 50, 2),
  COMPACTIONS(LAKE, Compactions::new, 40, 4),
  TRUNCATIONS(LAKE, Truncations::new, 60, 2),
  VERSION_SWITCHES(LAKE, VersionSwitches::new, 35, 2),
  MASKS(LAKE, Masks::new, 30, 1),
  LOST_TAILS(LAKE, LostTails::new, 50, 1);

  private static final Set<Catalog> ACCIDENTS =
      EnumSet.of(KILLS, FULL_DISKS, POWER_CUTS, RESTORES, DEAD_HUBS, REVOCATIONS, REINSTALLATIONS);

  /** The share of the seeds that choose the feature. */
  private final int percent;

  /** The relative frequency of its actions. */
  final int weight;

  private final Factory factory;

  private interface Factory {
    Feature create(World world, Dice dice, Map<Catalog, Feature> earlier);
  }

  Catalog(BiFunction<World, Dice, Feature> factory, int percent, int weight) {
    this((world, dice, earlier) -> factory.apply(world, dice), percent, weight);
  }

  /** Lists a feature that acts on the lake. */
  Catalog(Catalog lake, BiFunction<Lake, Dice, Feature> factory, int percent, int weight) {
    this((world, dice, earlier) -> factory.apply((Lake) earlier.get(lake), dice), percent, weight);
  }

  Catalog(Factory factory, int percent, int weight) {
    this.factory = factory;
    this.percent = percent;
    this.weight = weight;
  }

  Feature create(World world, long seed, Map<Catalog, Feature> earlier) {
    return factory.create(world, new Dice(seed, toString()), earlier);
  }

  /** Returns whether this is the lake, or one of its features. */
  boolean isOfLake() {
    return compareTo(LAKE) >= 0;
  }

  /** Returns the features of a seed. Each is chosen independently, unless it does not fit. */
  static Set<Catalog> of(long seed) {
    Set<Catalog> chosen = EnumSet.allOf(Catalog.class);
    chosen.removeIf(each -> new Dice(seed, "use " + each).below(100) >= each.percent);
    Set<Catalog> fitting = fitting(chosen);
    if (fitting.contains(ONE_ACCIDENT)) { // otherwise the most frequent kind would come first
      Optional<Catalog> kind =
          new Dice(seed, "accident").any(fitting.stream().filter(ACCIDENTS::contains));
      fitting.removeAll(ACCIDENTS);
      kind.ifPresent(fitting::add);
    }
    return fitting;
  }

  /** Returns the features that can run together. */
  static Set<Catalog> fitting(Set<Catalog> features) {
    Set<Catalog> fitting = EnumSet.noneOf(Catalog.class);
    features.stream().sorted().filter(each -> each.fits(fitting)).forEachOrdered(fitting::add);
    return fitting;
  }

  private boolean fits(Set<Catalog> earlier) {
    boolean isFleet = !earlier.contains(WITHOUT_FLEET);
    // A hub that has cut a document cannot send it to a node that lacks its beginning.
    boolean hasHistories = !earlier.contains(FORGETTING_HUBS);
    return switch (this) {
      case NEW_KEY,
          USED_DOCUMENTS,
          FILTERS,
          STRAY_WRITES,
          PROTECTED_DOCUMENTS,
          PROTECTED_FIELDS,
          SEVERAL_HUBS,
          NEW_FIELDS,
          REVOCATIONS ->
          isFleet;
      case AGED_DEVICES -> isFleet && earlier.contains(EVICTIONS);
      case FORGETTING_HUBS -> earlier.contains(SOURCE);
      // The judge of the tables knows only the documents of the ledger.
      case LAKE -> earlier.contains(SOURCE) && !earlier.contains(AGED_DEVICES);
      case MOVES -> hasHistories || !earlier.contains(FILTERS);
      case EVICTIONS, RESTORES -> hasHistories;
      case DEAD_HUBS -> earlier.contains(SEVERAL_HUBS) && hasHistories;
      case JOINS, NARROWER_FLOWS, REINSTALLATIONS, NEW_LABELS -> isFleet && hasHistories;
      case HUB_SWITCHES -> earlier.contains(LAKE) && earlier.contains(SEVERAL_HUBS);
      default -> !isOfLake() || earlier.contains(LAKE);
    };
  }

  /** Parses a list such as {@code writes,dead_hubs}. */
  static Set<Catalog> parse(String names) {
    Set<Catalog> features = EnumSet.noneOf(Catalog.class);
    Arrays.stream(names.split(","))
        .filter(name -> !name.isBlank())
        .forEach(name -> features.add(valueOf(name.strip().toUpperCase(Locale.ROOT))));
    return features;
  }

  static String format(Set<Catalog> features) {
    return features.stream().map(Catalog::toString).collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
