"""The model of typed keys. A typed value has the form that `key-encoding.json` uses."""

from datetime import UTC, datetime


def typed(kind, value):
    return {"type": kind, "value": value}


def text(given):
    value = given["value"]
    match given["type"]:
        case "integer":
            return f"-{10**19 + int(value):019}" if int(value) < 0 else f"{int(value):019}"
        case "instant":
            time = datetime.fromisoformat(value).astimezone(UTC).replace(tzinfo=None)
            return time.isoformat(timespec="microseconds") + "000Z"
        case "tuple":
            escapes = {code: f"\x02{chr(code + 2)}" for code in range(3)}
            return "".join(text(each).translate(escapes) + "\x01" for each in value)
    return value


def encode(given):
    return text(given).encode()
