import { openSource, readHead, type FileForm } from '../../../spreadsheets/file/source.ts';
import { UserError } from '../../../terminal.ts';
import type { ReadingOptions } from '../options.ts';
import type { ImportRoute } from '../route/route.ts';
import { readJsonRows } from './ndjson.ts';
import type { RowFile } from './row.ts';

/** Runs `work` with the rows of an NDJSON file or a table. @throws UserError */
export async function withRows<Result>(
  file: string,
  route: ImportRoute,
  options: ReadingOptions & Pick<FileForm, 'warn'>,
  work: (rows: RowFile) => Promise<Result>,
): Promise<Result> {
  const { encoding, sheet, warn } = options;
  const source = await openSource(file, { encoding, sheet, warn, sheetFlag: '--sheet', snapshot: true, asShown: true });
  try {
    const head = (await readHead(source)).toString().trimStart();
    if (/^\[\s*[{\]]|^\{ *[\r\n]/.test(head))
      throw new UserError(
        `${file} must have one JSON object on each line; \`jq -c '${head.startsWith('[') ? '.[]' : '.'}'\` writes that`,
      );
    if (head.startsWith('{') || /\.(ndjson|jsonl)$/i.test(file))
      return await work(await readJsonRows(source, route, options));
    // The module is imported lazily, since tradewind-runtime has no CSV parser.
    const { readTableRows } = await import('./table.ts');
    return await work(await readTableRows(file, source, route, options));
  } finally {
    await source.handle.close();
  }
}
