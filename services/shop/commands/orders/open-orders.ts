import { setFlagsFromString } from 'node:v8';
import type { OrderBatch, OrderLimits } from '@tradewind/importer/assemble-orders.ts';
import { openHistoryFile, type HistoryFile } from '@tradewind/importer/history-file.ts';
import { readHistory, type ReadingOptions } from '@tradewind/importer/read-history.ts';
import type { ImportOptions } from './import-options.ts';

export interface OrdersFile extends Pick<HistoryFile, 'bytes' | 'from' | 'names' | 'unread' | 'close'> {
  /**
   * Reads the file's orders.
   * @throws UserError if the format of dates or amounts is ambiguous, or it is unclear which columns count
   */
  read(listeners: Pick<ReadingOptions, 'stop' | 'surveyed' | 'noted'>): Promise<AsyncIterable<OrderBatch>>;
}

/**
 * Opens a file of orders, to be read as the options say.
 * @throws UserError if the file is invalid
 */
export async function openOrders(
  file: string,
  options: ImportOptions & OrderLimits,
  warn: (line: string) => void,
): Promise<OrdersFile> {
  const { currency, dates, decimal, speed } = options;
  const usesTime = speed !== Infinity;
  const history = await openHistoryFile(file, { ...options, warn, optional: usesTime ? [] : ['placedAt'] });
  setFlagsFromString('--heap-growing-percent=20'); // By default V8 lets garbage pile up to several times the live heap.
  const reading = { forms: { dates, decimal }, currency, usesTime, choices: options };
  return { ...history, read: (listeners) => readHistory(history, { ...reading, ...listeners }) };
}
