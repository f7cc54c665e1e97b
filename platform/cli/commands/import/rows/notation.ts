import { quote } from '../../../spreadsheets/quote.ts';
import { ColumnReading, resolve } from '../../../spreadsheets/values/readings.ts';
import { UserError } from '../../../terminal.ts';
import type { ReadingOptions } from '../options.ts';
import type { Field } from '../route/fields.ts';
import { needsZone, readingsOf } from './cells.ts';

const WAYS = { decimal: ['point', 'comma'], dates: ['dmy', 'mdy'] } as const;
const OPTIONS: Partial<Record<Field['kind'], keyof typeof WAYS>> = {
  integer: 'decimal',
  number: 'decimal',
  money: 'decimal',
  date: 'dates',
  'date-time': 'dates',
};

/** Learns from all cells of a column how its numbers or dates are written. Line 0 stands for the value of `--set`. */
export class Notation {
  readonly #field: Field;
  readonly #options: ReadingOptions;
  readonly #option: keyof typeof WAYS | undefined;
  readonly #reading: ColumnReading<string> | undefined;
  #hasExported = false;

  constructor(field: Field, options: ReadingOptions) {
    this.#field = field;
    this.#options = options;
    this.#option = OPTIONS[field.kind];
    this.#reading = this.#option && new ColumnReading<string>(WAYS[this.#option]);
  }

  /** @throws UserError for a time that needs `--zone` */
  add(text: string, line: number): void {
    if (!this.#reading) return;
    const cell = { field: this.#field, text: text.trim() };
    const readings = readingsOf(cell);
    this.#reading.add(readings, text, line);
    if (!this.#options.zone && needsZone(cell) && resolve(readings, undefined) !== undefined)
      throw this.#error(line, text, 'has no offset from UTC; give --zone UTC, or a zone such as --zone Europe/Berlin');
  }

  /** Notes a number that an export has written without quotes, and so with a decimal point. */
  addExported(): void {
    if (this.#option === 'decimal') this.#hasExported = true;
  }

  /**
   * @param columns those of the file. They decide for a column whose own cells do not, if they all agree.
   * @throws UserError if a cell has two readings, and neither other cells nor an option say which is meant
   */
  decide(columns: Notation[] = []): string | undefined {
    const option = this.#option;
    if (!option) return undefined;
    const way = this.#options[option] ?? this.#reading?.decide();
    if (typeof way !== 'object') return way;
    const seen = WAYS[option].filter((each) => columns.some((column) => column.#reading?.hasSeen(each)));
    if (seen.length === 1) return seen[0];
    if (seen.length === 0 && this.#isExportedDecimal(way.text, columns)) return 'point';
    const flags = WAYS[option].map((each) => `--${option} ${each}`);
    throw this.#error(way.line, way.text, `can be read in two ways; give ${flags.join(' or ')}`);
  }

  #isExportedDecimal(text: string, columns: Notation[]): boolean {
    return /^-?\d+\.\d+$/.test(text) && columns.some((column) => column.#hasExported);
  }

  #error(line: number, text: string, why: string): UserError {
    return new UserError(`${line === 0 ? '--set' : `line ${line}:`} ${this.#field.name}: ${quote(text)} ${why}`);
  }
}
