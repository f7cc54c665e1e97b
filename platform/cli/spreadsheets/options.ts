import { InvalidArgumentError, Option } from 'commander';

export function sheetOption(): Option {
  return new Option('--sheet <name>', 'which sheet of an .xlsx workbook is read, if it has several');
}

export function encodingOption(): Option {
  return new Option(
    '--encoding <name>',
    'character encoding of the file, such as shift_jis (default: UTF-8, UTF-16 or Windows-1252, detected from the content)',
  ).argParser((text) => {
    try {
      return new TextDecoder(text).encoding;
    } catch {
      throw new InvalidArgumentError('Write it as shift_jis, gbk, windows-1250 or the like.');
    }
  });
}

/** @param evidence the cells that decide without the option */
export function datesOption(evidence: string): Option {
  const about = `whether a date such as 01/02/2026 has the day or the month first (default: by ${evidence})`;
  return new Option('--dates <order>', about).choices(['dmy', 'mdy']);
}

/** @param evidence the cells that decide without the option */
export function decimalOption(evidence: string): Option {
  return new Option('--decimal <mark>', `the decimal separator (default: by ${evidence})`).choices(['point', 'comma']);
}
