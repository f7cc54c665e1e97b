import { setFlagsFromString } from 'node:v8';
import type { OrderBatch, OrderLimits } from '../import/assemble-orders.ts';
import { openHistoryFile, type HistoryFile } from '../import/history-file.ts';
import { readHistory, type ReadingOptions } from '../import/read-history.ts';
import type { ImportOptions } from './import-options.ts';

export interface OrdersFile extends Pick<HistoryFile, 'bytes' | 'from' | 'names' | 'unread' | 'close'> {
  /** @throws UserError where it cannot be told how dates or amounts are written, or which columns count */
  read(listeners: Pick<ReadingOptions, 'stop' | 'surveyed' | 'noted'>): Promise<AsyncIterable<OrderBatch>>;
}

/** Opens a file of orders, to be read as the options say. @throws UserError where it does not fit */
export async function openOrders(file: string, options: ImportOptions & OrderLimits): Promise<OrdersFile> {
  const { currency, dates, decimal, speed } = options;
  const usesTime = speed !== Infinity;
  const history = await openHistoryFile(file, { ...options, optional: usesTime ? [] : ['placedAt'] });
  setFlagsFromString('--heap-growing-percent=20'); // left to itself V8 lets garbage pile up to several times what is alive
  const reading = { forms: { dates, decimal }, currency, usesTime, choices: options };
  return { ...history, read: (listeners) => readHistory(history, { ...reading, ...listeners }) };
}
