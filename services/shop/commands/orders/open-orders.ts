import { setFlagsFromString } from 'node:v8';
import type { OrderBatch } from '../import/assemble-orders.ts';
import type { Column } from '../import/columns/fields.ts';
import { openHistoryFile, type HistoryFile } from '../import/history-file.ts';
import { readHistory } from '../import/read-history.ts';
import type { ImportOptions } from './import-options.ts';

export interface OrdersFile extends Pick<HistoryFile, 'bytes' | 'from' | 'names' | 'close'> {
  /**
   * @param surveyed told how much has been read before the first order comes, in bytes
   * @throws UserError where it cannot be told how dates or amounts are written
   */
  read(stop: AbortSignal, surveyed: (bytes: number) => void): Promise<AsyncIterable<OrderBatch>>;
}

/** Opens a file of orders, to be read as the options say. @throws UserError where it does not fit */
export async function openOrders(file: string, options: Omit<ImportOptions, 'creditLimit'>): Promise<OrdersFile> {
  const { currency, dates, decimal, speed, guests } = options;
  const usesTime = speed !== Infinity;
  const optional: Column[] = [];
  if (!usesTime) optional.push('placedAt');
  if (guests) optional.push('customerId');
  const history = await openHistoryFile(file, { ...options, optional });
  setFlagsFromString('--heap-growing-percent=20'); // left to itself V8 lets garbage pile up to several times what is alive
  const reading = { forms: { dates, decimal }, currency, usesTime, choices: options };
  return { ...history, read: (stop, surveyed) => readHistory(history, { ...reading, stop, surveyed }) };
}
