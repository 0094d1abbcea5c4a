package io.defradb.fleet.description;

/** A view with its query, and the SDL of its rows. */
public record View(String name, String query, String sdl) {}
