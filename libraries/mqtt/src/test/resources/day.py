"""Prints a day of a site's messages as JSON, with the values that its devices have measured.

The payloads follow the manuals of Tasmota, Zigbee2MQTT and Shelly. The values are listed from the
simulated measurements, without reading the payloads or the rules.
"""
import json
import random
from datetime import datetime, timedelta, timezone

rand = random.Random(1)
start = datetime(2026, 7, 1, tzinfo=timezone.utc)
messages, values = {}, {"Energy": [], "Temperature": [], "Climate": [], "SwitchReading": []}


def send(topic, payload):
    messages.setdefault(topic, []).append(payload if isinstance(payload, str) else json.dumps(payload))


def number(low, high):
    return round(rand.uniform(low, high), 1)


send("zigbee2mqtt/bridge/state", {"state": "online"})
for device in ("plug1", "plug2", "cellar"):
    send(f"tele/{device}/LWT", "Online")
send("shelly1/online", "true")
for step in range(288):
    now = start + timedelta(minutes=5 * step)
    utc = now.strftime("%Y-%m-%dT%H:%M:%SZ")
    local = (now + timedelta(hours=1)).strftime("%Y-%m-%dT%H:%M:%S")
    for plug in ("plug1", "plug2"):
        watts = rand.randrange(2000)
        send(f"tele/{plug}/SENSOR", {"Time": local, "ENERGY": {
            "TotalStartTime": "2025-03-01T10:00:00", "Total": step / 8, "Yesterday": 1.2, "Today": 0.4,
            "Period": 3, "Power": watts, "Factor": 0.91, "Voltage": 231, "Current": 0.2}})
        send(f"tele/{plug}/STATE", {"Time": local, "Uptime": "3T01:02:03", "POWER": "ON", "Wifi": {"RSSI": 70}})
        values["Energy"].append({"device": plug, "at": utc, "watts": watts, "volts": 231, "totalKwh": step / 8})
    celsius = None if step % 50 == 7 else number(8, 12)
    send("tele/cellar/SENSOR", {"Time": local, "DS18B20": {"Id": "0316A279", "Temperature": celsius}, "TempUnit": "C"})
    if celsius is not None:
        values["Temperature"].append({"device": "cellar", "at": utc, "celsius": celsius})
    if step % 2 == 0:
        climate = {"temperature": number(18, 25), "humidity": number(30, 60)}
        send("zigbee2mqtt/room1", {**climate, "linkquality": 87, **({"battery": 87.5} if step % 48 == 0 else {})})
        values["Climate"].append({"device": "room1", **climate})
    if step % 12 == 0:
        state = "ON" if step % 24 else "OFF"
        send("stat/plug1/POWER", state)
        send("zigbee2mqtt/lamp/set", {"state": state})
        send("zigbee2mqtt/lamp", {"state": state, "brightness": 200, "linkquality": 120, "update": {"state": "idle"}})
        send("zigbee2mqtt/door", {"contact": bool(step % 24), "battery": 12, "linkquality": 60})
    change, measured = [
        ({"apower": (watts := number(0, 60))}, {"watts": watts}),
        ({"aenergy": {"total": step * 2.5, "by_minute": [1.1, 0, 0], "minute_ts": 1}}, {"totalWh": step * 2.5}),
        ({"output": step % 2 == 0, "source": "button"}, {"on": step % 2 == 0}),
    ][step % 3]
    frame = {"src": "shelly1", "dst": "shelly1/events", "method": "NotifyStatus"}
    send("shelly1/events/rpc", {**frame, "params": {"ts": now.timestamp() + 0.25, "switch:0": {"id": 0, **change}}})
    values["SwitchReading"].append({"device": "shelly1", "at": utc.replace("Z", ".25Z"), **measured})
    if step % 30 == 0:
        send("shelly1/events/rpc", {**frame, "params": {"ts": now.timestamp() + 9, "sys": {"available_updates": {}}}})
print(json.dumps({"messages": messages, "values": values}))
