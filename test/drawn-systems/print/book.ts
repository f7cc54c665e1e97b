import { toSource, code } from './code.ts';
import type { Printer } from './printer.ts';

/** How a worker or an inlet brings its event about. */
export interface Report {
  declaration: string;
  /** The contract that has the message. */
  contract: string;
  /** The message that it returns. */
  message: string;
  /** The aggregate that it reports to, if any. */
  books: string[];
}

/** A part returns its event itself, or reports to an aggregate of its own by a local command. That aggregate then has the event. */
export function printReport(printer: Printer, { name, reports }: { name: string; reports?: true }): Report {
  const event = printer.message('Did', name);
  if (!reports) return { declaration: '', contract: printer.contractOf(name), message: event, books: [] };
  printer.used.add('withLocalCommands');
  const command = printer.nameOf('Record', name);
  const options = printer.options('aggregate', {
    id: 'caseId',
    initial: {},
    decide: { [command]: code(event) },
    evolve: {},
  });
  return {
    declaration: `const ${name}Local = withLocalCommands(${printer.contractOf(name)}, { ${command}: fact });
      const ${name}Book = aggregate(${name}Local, 'book${name}', ${toSource(options)});`,
    contract: `${name}Local`,
    message: `${name}Local.${command}`,
    books: [`${name}Book`],
  };
}
