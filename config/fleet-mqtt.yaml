# The fleet of ./quickstart mqtt. All keys: docs/reference/fleet-file.md and docs/guide/mqtt.md.
name: plant
hubs:
  - name: hub
    addresses: [/dns4/hub/tcp/9171]
schema: |
  type Reading @key(fields: ["sensor", "at"]) {
    sensor: String
    at: DateTime
    watts: Float
    generation: Int
  }
flows:
  - collection: Reading
    direction: up
mqtt:
  broker: mqtt://localhost:1883
  version: 5
  topics:
    - topic: tele/+sensor/SENSOR
      collection: Reading
      fields: {at: Time, watts: ENERGY.Power}
      timeZone: UTC # needs the command "Timezone 0" on each device; config/mqtt has rules for the factory setting
