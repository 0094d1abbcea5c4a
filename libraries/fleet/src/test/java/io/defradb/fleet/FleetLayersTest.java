package io.defradb.fleet;

import io.defradb.testing.LayerRules;

class FleetLayersTest extends LayerRules {}
