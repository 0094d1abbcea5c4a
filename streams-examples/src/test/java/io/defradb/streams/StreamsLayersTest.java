package io.defradb.streams;

import io.defradb.testing.LayerRules;

class StreamsLayersTest extends LayerRules {}
