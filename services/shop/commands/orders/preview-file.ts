import { createProgress, type CommandContext } from '@tradewind/cli/index.ts';
import { MAX_AMOUNT } from '@tradewind/messages/money.ts';
import { Previewer } from '@tradewind/importer/preview.ts';
import type { Note } from '@tradewind/importer/read-history.ts';
import { readingLine, type PreviewReport } from '@tradewind/importer/report.ts';
import { limitIn, type ImportOptions } from './import-options.ts';
import { openOrders } from './open-orders.ts';

const SHOW_EVERY_MS = 250;

/**
 * Reads a file as an import would, and places nothing.
 * @throws UserError if the file is invalid
 */
export async function previewFile(
  file: string,
  options: ImportOptions,
  { screen, interrupted, err }: CommandContext,
): Promise<PreviewReport & { complete: boolean }> {
  const stop = interrupted();
  const creditLimit = limitIn(options) ?? ((currency: string) => ({ amount: MAX_AMOUNT, currency }));
  const orders = await openOrders(file, options, err);
  const shown = createProgress(screen);
  const previewer = new Previewer(options.speed, { ...options, creditLimit });
  const notes: Note[] = [];
  const noted = (note: Note) => notes.push(note);
  let read = 0;
  const ticking = setInterval(() => shown.show(readingLine(read, 2 * orders.bytes)), SHOW_EVERY_MS);
  try {
    for await (const batch of await orders.read({ stop, noted, surveyed: (bytes) => (read = bytes) })) {
      if (stop.aborted) break;
      previewer.add(batch);
      read = orders.bytes + batch.bytes;
    }
  } finally {
    clearInterval(ticking);
    shown.end();
    await orders.close();
  }
  const columns = { columns: orders.names, unread: orders.unread.map(({ name }) => name), notes };
  return { file, shop: orders.from, ...columns, ...previewer.preview, complete: !stop.aborted };
}
