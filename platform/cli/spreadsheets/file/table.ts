import { UserError } from '../../terminal.ts';
import { readRecords, type CsvRecord } from './csv-records.ts';
import { beginsAsExport } from './export-form.ts';
import { findLayout, type Layout } from './layout.ts';
import { openSource, readChunks, readHead, type FileForm, type Source } from './source.ts';

/** A table in a file. */
export interface Table extends Layout {
  file: string;
  bytes: number;
  /** Reads the rows below the header, from the first each time. Rows with only empty fields are skipped. */
  rows(): AsyncIterable<CsvRecord>;
  close(): Promise<void>;
}

/** Opens a file and finds its heading. @param score how well a line names columns @throws UserError */
export async function openTable(file: string, score: (names: string[]) => number, form: FileForm): Promise<Table> {
  return readTable(file, await openSource(file, form), score);
}

/** Finds the heading of an open file. Closing the table closes the file. @throws UserError */
export async function readTable(
  file: string,
  source: Source,
  score: (names: string[]) => number,
  { mayBeExport = false } = {},
): Promise<Table> {
  const close = () => source.handle.close();
  try {
    const head = await readHead(source);
    const layout = findLayout(head, score);
    if (!layout) throw new UserError(`${file} is empty`);
    const { separator, names } = layout;
    const isExport = mayBeExport && layout.line === 1 && beginsAsExport(head);
    const records = () => readRecords(readChunks(source), { separator, width: names.length, isExport });
    return { ...layout, file, bytes: source.bytes, rows: () => below(layout, records()), close };
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * Yields the rows below the header, and skips the repeated headers of concatenated files.
 * @throws UserError if a repeated header has its columns in another order
 */
async function* below(heading: Layout, records: AsyncIterable<CsvRecord>): AsyncGenerator<CsvRecord> {
  const isHeading = headingTest(heading.names);
  for await (const record of records) {
    const { line, fields } = record;
    if (line <= heading.line || fields.every((field) => field === '')) continue;
    if (!isHeading(fields)) yield record;
    else if (fields.some((field, place) => field.trim() !== heading.names[place]?.trim()))
      throw new UserError(
        `line ${line} names the columns in another order than line ${heading.line}; make two files of it`,
      );
  }
}

/** Creates a test for whether a line names these columns, in any order. Trimming also removes a byte order mark. */
function headingTest(names: string[]): (fields: string[]) => boolean {
  const known = new Set(names.map((name) => name.trim()).filter((name) => name !== ''));
  return (fields) =>
    fields.every((field) => field === '' || known.has(field.trim())) &&
    fields.filter((field) => field !== '').length > known.size / 2;
}
