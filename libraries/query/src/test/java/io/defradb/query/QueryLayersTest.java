package io.defradb.query;

import io.defradb.testing.LayerRules;

class QueryLayersTest extends LayerRules {}
