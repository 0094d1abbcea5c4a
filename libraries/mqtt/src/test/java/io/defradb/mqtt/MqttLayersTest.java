package io.defradb.mqtt;

import io.defradb.testing.LayerRules;

class MqttLayersTest extends LayerRules {}
