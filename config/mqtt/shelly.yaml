# Rules for the first switch of a Shelly of the second or a later generation. shelly.graphql has the types.
# Enable MQTT in the device. Its "RPC status notifications" are on by default, and the prefix must be one level.
# A notification has only the values that have changed. Its time is right once the device has reached an NTP server.
# A notification without a time gets that of its receipt.
broker: mqtt://localhost:1883
topics:
  # Two notifications can have the same time, so the later one adds its values.
  - topic: +device/events/rpc
    collection: SwitchReading
    fields: {at: params.ts, "on": "params.switch:0.output", watts: "params.switch:0.apower", totalWh: "params.switch:0.aenergy.total"}
    epoch: seconds
    time: at
    update: true
    optional: true
  - topic: +device/events/rpc
    collection: Switch
    fields: {"on": "params.switch:0.output", watts: "params.switch:0.apower"}
    update: true
    optional: true
  - {topic: +device/online, collection: Switch, value: online, update: true}
