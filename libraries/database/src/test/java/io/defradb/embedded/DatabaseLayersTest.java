package io.defradb.embedded;

import io.defradb.testing.LayerRules;

class DatabaseLayersTest extends LayerRules {}
