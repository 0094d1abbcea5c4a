package io.defradb.quickstart;

import io.defradb.testing.LayerRules;

class QuickstartLayersTest extends LayerRules {}
