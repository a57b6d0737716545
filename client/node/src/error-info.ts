// Reads the google.rpc.ErrorInfo of a failed call. Decoding its few fields here saves a dependency.

const VARINT = 0;
const LENGTH_DELIMITED = 2;

/** Returns the code's name and the metadata in a google.rpc.Status, or undefined if no broker wrote it. */
export function readErrorInfo(status: Buffer): { code: string; metadata: Record<string, string> } | undefined {
  const info = fields(status, 3) // Status.details
    .flatMap((detail) => fields(detail, 2)) // Any.value
    .find((each) => text(each, 2) === "lograft.io"); // ErrorInfo has reason = 1, domain = 2 and metadata = 3.
  if (!info) return undefined;
  return {
    code: text(info, 1),
    metadata: Object.fromEntries(fields(info, 3).map((entry) => [text(entry, 1), text(entry, 2)])),
  };
}

function text(encoded: Buffer, number: number): string {
  return fields(encoded, number)[0]?.toString() ?? "";
}

/** Returns the length-delimited fields with this number. Stops at anything that these messages do not contain. */
function fields(encoded: Buffer, number: number): Buffer[] {
  let position = 0;
  const varint = () => {
    let value = 0;
    for (let weight = 1; position < encoded.length; weight *= 0x80) {
      const byte = encoded[position++];
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) break;
    }
    return value;
  };
  const found = [];
  while (position < encoded.length) {
    const tag = varint();
    const value = varint();
    if ((tag & 7) === VARINT) continue;
    if ((tag & 7) !== LENGTH_DELIMITED || position + value > encoded.length) break;
    if (tag >> 3 === number) found.push(encoded.subarray(position, position + value));
    position += value;
  }
  return found;
}
