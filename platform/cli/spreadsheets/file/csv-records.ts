import { UserError } from '../../terminal.ts';
import { parse, type CsvError, type InfoRecord } from 'csv-parse/sync';
import { readExported } from './export-form.ts';

/** A record of a CSV file: a line, or several where a quoted field has line ends in it. */
export interface CsvRecord {
  /** The number of the record's first line, counted from 1. */
  line: number;
  /** The number of bytes in the file up to the end of this record. */
  bytes: number;
  fields: string[];
  /** Whether each field is in quotes. Only a record in the form of an export has this. */
  quoted?: boolean[];
  /** Why the record is not valid CSV. `fields` are then the raw parts between its separators. */
  error?: string;
}

/** How a file separates its fields. */
export interface Dialect {
  separator: string;
  /** The number of fields that a record spanning several lines must have; any number if it is not known. */
  width?: number;
  /** Whether the file begins as the export of a query does. Its quotes are then trusted, and tell texts from other values. */
  isExport?: boolean;
}

/** A quoted field that is longer than this is taken for a quote that was left open. */
const MOST_BYTES = 65_536;
/** The longest line that is read, in bytes. */
const LONGEST_LINE = 2 ** 20;
const MARK = Buffer.from('\ufeff');
const [LF, CR] = [0x0a, 0x0d];

/** Streams the records of a CSV text. An unclosed quote makes only its own line invalid. */
export async function* readRecords(text: AsyncIterable<Buffer>, dialect: Dialect): AsyncGenerator<CsvRecord> {
  const reader = new RecordReader(dialect);
  for await (const chunk of text) yield* reader.read(chunk);
  yield* reader.read(Buffer.alloc(0), true);
}

/** Parses the records of a complete text, or of its beginning. */
export function readSample(text: Buffer, dialect: Dialect): CsvRecord[] {
  return [...new RecordReader(dialect).read(text, true)];
}

class RecordReader {
  readonly #dialect: Dialect;
  #rest: Buffer = Buffer.alloc(0);
  #bytes = 0;
  #line = 1;

  constructor(dialect: Dialect) {
    this.#dialect = dialect;
  }

  /** Takes the next chunk, and yields the records that are certainly complete so far. */
  *read(chunk: Buffer, isLast = false): Generator<CsvRecord> {
    this.#append(chunk);
    while (this.#rest.length > 0) {
      const { records, stop } = parseBlock(this.#rest, this.#dialect, isLast);
      yield* records.map((record, place) => this.#toRecord(record, records[place - 1]?.bytes));
      const last = records.at(-1);
      if (last) this.#take(last.bytes, last.next);
      const mayClose = stop === 'open' && !isLast && (this.#dialect.isExport || this.#rest.length <= MOST_BYTES);
      if (stop === undefined || mayClose) break;
      yield this.#spoiltLine();
    }
  }

  /** @param start where the record begins in the text that is left */
  #toRecord({ line, bytes, fields }: Parsed, start = 0): CsvRecord {
    const exact = this.#dialect.isExport && readExported(this.#rest.toString('utf8', start, bytes));
    return { line: this.#line + line, bytes: this.#bytes + bytes, fields, ...exact };
  }

  #append(chunk: Buffer): void {
    if (this.#rest.length > LONGEST_LINE)
      throw new UserError(`line ${this.#line} does not end: this is not a CSV file`);
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    if (this.#bytes === 0 && this.#rest.subarray(0, MARK.length).equals(MARK)) this.#take(MARK.length);
  }

  #take(bytes: number, lines = 0): void {
    this.#rest = this.#rest.subarray(bytes);
    this.#bytes += bytes;
    this.#line += lines;
  }

  #spoiltLine(): CsvRecord {
    while (this.#rest[0] === LF || this.#rest[0] === CR) this.#take(1, this.#rest[0] === LF ? 1 : 0);
    const found = this.#rest.indexOf(LF);
    const end = found === -1 ? this.#rest.length : found + 1;
    const fields = this.#rest.toString('utf8', 0, end).trim().split(this.#dialect.separator);
    const line = this.#line;
    this.#take(end, 1);
    return {
      line,
      bytes: this.#bytes,
      fields,
      error: 'a quotation mark opens a field and does not close it; add the missing one, or delete this one',
    };
  }
}

interface Parsed {
  /** The number of lines before the record. */
  line: number;
  /** The number of lines up to the record's end. */
  next: number;
  bytes: number;
  fields: string[];
}

/**
 * Parses records up to the first invalid one.
 * @returns also why it stopped: a quoted field that has not ended yet, or a misplaced quote.
 */
function parseBlock(
  text: Buffer,
  { separator, width }: Dialect,
  isWhole: boolean,
): { records: Parsed[]; stop?: 'open' | 'misplaced' } {
  const records: Parsed[] = [];
  /** The lines that the parser has counted twice: inside quotes, it counts both characters of a Windows line end. */
  let surplus = 0;
  let before = { lines: 0, empty_lines: 0 };
  const add = (fields: string[], { bytes, lines, empty_lines }: InfoRecord): null => {
    const quoted = lines - before.lines - (empty_lines - before.empty_lines) - 1;
    const pairs = quoted > 0 ? fields.join().split('\r\n').length - 1 : 0;
    surplus += pairs;
    records.push({ line: lines - surplus - 1 - (quoted - pairs), next: lines - surplus, bytes, fields });
    before = { lines, empty_lines };
    return null;
  };
  try {
    parse(text, {
      delimiter: separator,
      record_delimiter: ['\r\n', '\n', '\r'],
      trim: true,
      relax_quotes: true,
      relax_column_count: true,
      skip_empty_lines: true,
      on_record: add,
    });
  } catch (error) {
    return { records, stop: (error as CsvError).code === 'CSV_QUOTE_NOT_CLOSED' ? 'open' : 'misplaced' };
  }
  if (!isWhole) records.pop(); // The last record may continue in the next chunk.
  const runaway = records.findIndex(
    ({ fields, line, next }) => next - line > 1 && fields.length !== (width ?? fields.length),
  );
  return runaway === -1 ? { records } : { records: records.slice(0, runaway), stop: 'misplaced' };
}
