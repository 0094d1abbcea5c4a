# Rules for Tasmota. tasmota.graphql has the types, and docs/guide/mqtt.md explains the keys.
# Tasmota publishes with QoS 0, so set upgrade_outgoing_qos true in Mosquitto.
# The rules are optional, because a site need not have each kind of sensor.
broker: mqtt://localhost:1883
topics:
  # A meter with one channel. The factory setting is UTC+1 all year, wherever the device stands.
  # After the command "Timezone 0", write timeZone: UTC.
  - topic: tele/+device/SENSOR
    collection: Energy
    fields: {at: Time, watts: ENERGY.Power, volts: ENERGY.Voltage, totalKwh: ENERGY.Total}
    timeZone: "+01:00"
    optional: true
  - topic: tele/+device/SENSOR
    collection: Plug
    fields: {watts: ENERGY.Power}
    update: true
    optional: true
  # The payload names a thermometer by its type.
  - topic: tele/+device/SENSOR
    collection: Temperature
    fields: {at: Time, celsius: DS18B20.Temperature}
    timeZone: "+01:00"
    optional: true
  - {topic: stat/+device/POWER, collection: Plug, value: "on", update: true}
  - {topic: tele/+device/LWT, collection: Plug, value: connection, update: true}
