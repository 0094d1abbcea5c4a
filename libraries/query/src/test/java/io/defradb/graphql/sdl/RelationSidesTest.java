package io.defradb.graphql.sdl;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.schema.draft.NewCollections;
import io.defradb.schema.rule.PolicyCheck;
import io.defradb.schema.rule.SchemaValidator;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Determines which fields of two types form a relation: one on each side. */
class RelationSidesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "type Team {games: [Game]} type Game {home: Team away: Team}"
            + "| game_team, Fields: Game.away, Game.home, Team.games",
        "type Team {home: [Game] away: [Game]} type Game {home: Team away: Team}"
            + "| game_team, Fields: Game.away, Game.home, Team.away, Team.home",
        "type Team {won: [Game] lost: [Game]} type Game {team: Team}"
            + "| game_team, Fields: Game.team, Team.lost, Team.won",
        "type P {mother: P father: P children: [P]} | p_p, Fields: P.children, P.father, P.mother",
        "type Team {games: [Game] @relation(name: \"g\")} type Game"
            + " {home: Team @relation(name: \"g\") away: Team @relation(name: \"g\")}"
            + "| g, Fields: Game.away, Game.home, Team.games",
      })
  void givenMoreFieldsThanTwoInOneRelation_whenAdded_thenTheyAreToBeNamed(
      String sdl, String named) {
    assertThatThrownBy(() -> add(sdl))
        .hasMessage(
            "a relation has one field on each side:"
                + " name each with @relation(name: \"...\") on both. Relation: "
                + named);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "type Team {name: String} type Game {home: Team away: Team}",
        "type P {boss: P minions: [P]}",
        "type Team {at: [Game] @relation(name: \"at\") off: [Game] @relation(name: \"off\")}"
            + " type Game {home: Team @relation(name: \"at\") away: Team @relation(name: \"off\")}",
        "type Team {games: [Game]} type Game {home: Team away: Team @relation(name: \"away\")}",
      })
  void givenOneFieldOnEachSide_whenAdded_thenItIsTaken(String sdl) {
    assertThatCode(() -> add(sdl)).doesNotThrowAnyException();
  }

  private static void add(String sdl) {
    new NewCollections(new SchemaValidator(PolicyCheck.NONE))
        .make(new SdlReader().read(sdl), List.of());
  }
}
