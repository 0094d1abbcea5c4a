package io.defradb;

import io.defradb.testing.LayerRules;

class CoreLayersTest extends LayerRules {}
