import type { Inlet } from '../design/design.ts';
import { printReport } from './book.ts';
import { code, toSource, type Options } from './code.ts';
import type { Printed, Printer } from './printer.ts';

/** A delivery or a record is `{ tenant, data }`. A batch is `{ items }`. */
export function printInlet(printer: Printer, part: Inlet): Printed {
  const { name, formerly } = printer.naming(part);
  const report = printReport(printer, part);
  const options = printer.options(part.kind, {
    formerly,
    ...(part.kind === 'webhook' ? webhookOptions(part) : sourceOptions(printer, part)),
    uses: printer.extra(`${part.kind}.uses`, [code(`settings({ SIGNATURE: z.string().default('signed') })`)]),
    id: code('(item) => item.data.mark'),
    tenant: printer.design.tenants && code('(item) => item.tenant'),
    key: part.reports ? undefined : 'caseId',
    handle: code(`(item) => ${report.message}(via('${part.name}', item.data))`),
  });
  const declared = `${part.kind}(${report.contract}, '${name}', ${toSource(options)})`;
  return { source: `${report.declaration}\nconst ${part.name} = ${declared};`, listed: [part.name, ...report.books] };
}

function webhookOptions({ name, isBatched }: Inlet): Options {
  return {
    path: `/${name}/do`,
    headers: ['X-Signature'],
    verify: code(`({ body, headers }) => headers['X-Signature'] === 'signed' && JSON.parse(body.toString())`),
    split: isBatched && code('(delivery) => delivery.items'),
  };
}

/** A renamed source keeps its topic. */
function sourceOptions(printer: Printer, { name }: Inlet): Options {
  return {
    topic: printer.extra('source.topic', `records-${name}`) ?? (printer.design.release && name),
    record: code('z.object({ tenant: z.string().optional(), data: order })'),
  };
}
