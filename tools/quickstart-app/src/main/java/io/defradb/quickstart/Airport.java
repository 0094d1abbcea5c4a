package io.defradb.quickstart;

/**
 * One airport of the sample data set that the quickstart sends through Kafka and DefraDB. Its
 * business key is {@code iata}.
 */
record Airport(
    String iata,
    String name,
    String city,
    String state,
    String country,
    double latitude,
    double longitude) {

  Airport renamed(String newName) {
    return new Airport(iata, newName, city, state, country, latitude, longitude);
  }
}
