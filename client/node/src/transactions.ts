import { type Link, logService } from "./connection";
import type { TransactRequest } from "./generated/lograft/v1/TransactRequest";
import type { Published } from "./records";

const TIMEOUT_MS = 90_000;

export async function transact(link: Link, request: TransactRequest): Promise<Published[]> {
  const { records } = await link.call(logService.Transact, request, TIMEOUT_MS);
  return records.map(({ partition, offset }, i) => ({ topic: request.records?.[i].topic ?? "", partition, offset }));
}
