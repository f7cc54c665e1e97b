// Compares totals with the ledger's: node compare.ts LEDGER.json TOTALS.json. The exit code is 1 if they differ.
import { readFileSync } from 'node:fs';

interface Totals {
  orders: { placed: number; confirmed: number; cancelled: number };
  sales: Record<string, number>;
}

function fail(message: string): never {
  console.error(`compare: ${message}`);
  process.exit(2);
}

function readFigures(file: string = fail('name two files: that of `ledger check --json`, and that of the totals')) {
  try {
    const { orders, sales } = JSON.parse(readFileSync(file, 'utf8')) as Totals;
    const { placed, confirmed, cancelled } = orders;
    return new Map([...Object.entries({ placed, confirmed, cancelled }), ...Object.entries(sales)]);
  } catch {
    return fail(`${file} cannot be read as JSON with orders and sales`);
  }
}

const [ledger, totals] = [readFigures(process.argv[2]), readFigures(process.argv[3])];
for (const name of new Set([...ledger.keys(), ...totals.keys()])) {
  const [expected, found] = [ledger.get(name) ?? 0, totals.get(name) ?? 0];
  console.log(expected === found ? `ok      ${name} ${found}` : `DIFFERS ${name} ${found}, the ledger has ${expected}`);
  if (expected !== found) process.exitCode = 1;
}
