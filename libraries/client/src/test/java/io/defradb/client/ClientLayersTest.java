package io.defradb.client;

import io.defradb.testing.LayerRules;

class ClientLayersTest extends LayerRules {}
