// JSON as it was written: JavaScript would round long numbers, and write 12.50 as 12.5.

/** Parses, and keeps the notation of numbers where the browser can. */
export const parse = (text) =>
  JSON.parse(text, (_, value, context) =>
    typeof value === "number" && context && JSON.rawJSON && String(value) !== context.source ? JSON.rawJSON(context.source) : value);

/** Gives a document lines and indents, and changes nothing else. */
export function pretty(text) {
  const tokens = text.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g) ?? [];
  let indent = "";
  let result = "";
  tokens.forEach((token, i) => {
    if (token === "{" || token === "[") {
      const isEmpty = "}]".includes(tokens[i + 1]);
      indent += "  ";
      result += token + (isEmpty ? "" : "\n" + indent);
    } else if (token === "}" || token === "]") {
      indent = indent.slice(2);
      result += ("{[".includes(tokens[i - 1]) ? "" : "\n" + indent) + token;
    } else if (token === ",") result += ",\n" + indent;
    else if (token === ":") result += ": ";
    else result += token;
  });
  return result;
}

export const isObject = (value) => value !== null && typeof value === "object" && !Array.isArray(value) && !JSON.isRawJSON?.(value);

/** The fields of all documents; of those that differ, the first one's. */
export const union = (documents) => Object.fromEntries([...documents].reverse().flatMap(Object.entries));

/** Whether a document that was parsed can be stored again as it was. */
export const isExact = "rawJSON" in JSON;
