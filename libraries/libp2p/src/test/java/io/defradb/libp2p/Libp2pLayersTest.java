package io.defradb.libp2p;

import io.defradb.testing.LayerRules;

class Libp2pLayersTest extends LayerRules {}
