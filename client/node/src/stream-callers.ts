// Recognizes the code of Node.js that fills a stream from an iterator.
//
// `pipeline` and `Readable.from` ask for the next item as soon as a stream has buffered the last one. They call the
// iterator as a `for await` loop does, so only the stack tells them apart. The result only ever leads to a refusal.

const PUMP = /pumpTo\w+ \(node:internal\/streams\/pipeline|node:internal\/streams\/from|node:internal\/webstreams/;

/** Whether a stream is the caller, itself or through other code. The application's own settings of traces do not matter. */
export function isCalledByStream(): boolean {
  const usual = { stackTraceLimit: Infinity, prepareStackTrace: undefined };
  const own = Object.keys(usual).map((name) => [name, Reflect.get(Error, name)] as const);
  try {
    for (const [name, value] of Object.entries(usual)) Reflect.set(Error, name, value);
    return PUMP.test(String(new Error().stack));
  } finally {
    for (const [name, value] of own) Reflect.set(Error, name, value);
  }
}
