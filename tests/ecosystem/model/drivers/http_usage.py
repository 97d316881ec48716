"""Records which parts of an OpenAPI description the requests use."""


class Usage:
    def __init__(self, description):
        self._description = description
        self._operations = {}
        self.unused = set()
        for path, methods in description["paths"].items():
            for method in methods.keys() - {"parameters"}:
                operation = methods[method]
                name = operation["operationId"]
                declared = methods.get("parameters", []) + operation.get("parameters", [])
                parameters = {it["name"].lower(): it["in"] for it in map(self._resolve, declared)}
                content = self._resolve(operation.get("requestBody", {})).get("content", {})
                schema = content.get("application/json", {}).get("schema", {})
                self._operations[name] = method.upper(), path, parameters, schema
                self.unused |= {name, *(f"{name}({each})" for each in parameters)}
                self.unused.update(self._properties(name, schema))

    def route(self, name):
        """Returns the method, the path template and the location of each parameter."""
        return self._operations[name][:3]

    def record(self, name, parameters, body):
        self.unused -= {name, *(f"{name}({each.lower()})" for each in parameters)}
        self.unused -= set(self._properties(name, self._operations[name][3], body))

    def _resolve(self, node):
        if "$ref" not in node:
            return node
        *_, section, name = node["$ref"].split("/")
        return self._description["components"][section][name]

    def _properties(self, label, schema, value=...):
        """Yields the properties of a schema that a value has or, without a value, all of them."""
        label, schema = schema.get("$ref", label).split("/")[-1], self._resolve(schema)
        for keyword in ("allOf", "anyOf", "oneOf"):
            for each in schema.get(keyword, []):
                yield from self._properties(label, each, value)
        if "items" in schema:
            for element in value if isinstance(value, list) else [value]:
                yield from self._properties(label, schema["items"], element)
        for name, each in schema.get("properties", {}).items():
            if value is ... or (isinstance(value, dict) and name in value):
                path = f"{label}.{name}"
                yield path
                yield from self._properties(path, each, ... if value is ... else value[name])
