import { createProgress, type CommandContext } from '@tradewind/cli/index.ts';
import { Previewer } from '../import/preview.ts';
import { readingLine, type PreviewReport } from '../import/report.ts';
import type { ImportOptions } from './import-options.ts';
import { openOrders } from './open-orders.ts';

const SHOW_EVERY_MS = 250;

/** Reads a file as an import would, and places nothing. @throws UserError where it does not fit */
export async function previewFile(
  file: string,
  options: ImportOptions,
  { screen, interrupted }: CommandContext,
): Promise<PreviewReport & { complete: boolean }> {
  const stop = interrupted();
  const orders = await openOrders(file, options);
  const shown = createProgress(screen);
  const previewer = new Previewer(options.speed);
  let read = 0;
  const ticking = setInterval(() => shown.show(readingLine(read, 2 * orders.bytes)), SHOW_EVERY_MS);
  try {
    for await (const batch of await orders.read(stop, (bytes) => (read = bytes))) {
      if (stop.aborted) break;
      previewer.add(batch);
      read = orders.bytes + batch.bytes;
    }
  } finally {
    clearInterval(ticking);
    shown.end();
    await orders.close();
  }
  return { file, shop: orders.from, columns: orders.names, ...previewer.preview, complete: !stop.aborted };
}
