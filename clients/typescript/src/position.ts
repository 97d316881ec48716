// Positions in a change feed. Besides "start" and "now", a position is Base64url of:
//
//     crc32c u32 · format u8 = 1 · table ID · count · (partition ID · size · bytes)…
//
// The checksum is little-endian and the other integers are LEB128. Each partition ID is stored as
// the difference from the previous one. Partition 0 has data that clients pass on unchanged.

const FORMAT = 1;

export interface Position {
  /** The ID of the table. An online migration replaces a table with one that has a higher ID. */
  table: number;
  partitions: [id: number, bytes: Buffer][];
}

/** Returns whether a position is "start" or "now", whose meanings change with time. */
export function isRelative(position: string): boolean {
  return position === "start" || position === "now";
}

/** Returns the ID of a position's table, or 0 for "start" and "now". */
export function tableOf(position: string): number {
  return isRelative(position) ? 0 : parsePosition(position).table;
}

/** Returns the position before the oldest retained change of a table. */
export function startOf(table: number): string {
  return positionText({ table, partitions: [] });
}

export function parsePosition(text: string): Position {
  const bytes = Buffer.from(text, "base64url");
  if (bytes[4] !== FORMAT || bytes.readUInt32LE() !== crc32c(bytes.subarray(4))) {
    throw new TypeError('invalid position: specify "start", "now" or the position of a change');
  }
  let offset = 5;
  const natural = () => {
    for (let [value, factor] = [0, 1]; ; factor *= 128) {
      const byte = bytes.readUInt8(offset++);
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
  };
  const position: Position = { table: natural(), partitions: [] };
  for (let [left, id] = [natural(), 0]; left > 0; left--) {
    id += natural();
    const size = natural();
    position.partitions.push([id, bytes.subarray(offset, (offset += size))]);
  }
  return position;
}

export function positionText({ table, partitions }: Position): string {
  const entries = partitions.flatMap(([id, bytes], i) => {
    const difference = id - (partitions[i - 1]?.[0] ?? 0);
    return [...leb128(difference), ...leb128(bytes.length), ...bytes];
  });
  const header = [0, 0, 0, 0, FORMAT, ...leb128(table), ...leb128(partitions.length)];
  const bytes = Buffer.from([...header, ...entries]);
  bytes.writeUInt32LE(crc32c(bytes.subarray(4)));
  return bytes.toString("base64url");
}

function leb128(value: number): number[] {
  return value < 128 ? [value] : [(value % 128) + 128, ...leb128(Math.floor(value / 128))];
}

function crc32c(bytes: Uint8Array): number {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc >>> 0;
}
