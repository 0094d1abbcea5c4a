# Rules for Zigbee2MQTT. zigbee2mqtt.graphql has the types, and docs/guide/mqtt.md explains the keys.
# It publishes with QoS 0, so set upgrade_outgoing_qos true in Mosquitto.
# A friendly name must not contain a slash. The bridge's own topics have more levels, and do not match.
broker: mqtt://localhost:1883
topics:
  # Messages have no time by default, so a reading gets that of its receipt.
  # The messages of other devices, such as lamps, have none of these values, and are ignored.
  - topic: zigbee2mqtt/+device
    collection: Climate
    fields: [temperature, humidity]
    time: at
    optional: true
  # The state is a String, because covers and locks have other words than ON and OFF.
  - topic: zigbee2mqtt/+device
    collection: ZigbeeDevice
    fields: [state, battery, linkquality]
    time: seen
    update: true
    optional: true
