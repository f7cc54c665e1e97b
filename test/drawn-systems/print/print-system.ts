import type { Design, Part } from '../design/design.ts';
import { isIn, partsOf, servicesOf } from '../design/lookups.ts';
import { TENANTS } from '../design/visits.ts';
import { printAggregate } from './aggregate.ts';
import { code, toSource, type Code, type Value } from './code.ts';
import { printContracts } from './contracts.ts';
import { printInlet } from './inlet.ts';
import { Printer, toVariable, type Printed, type PrintOptions } from './printer.ts';
import { printSaga } from './saga.ts';
import { printSchedule } from './schedule.ts';
import { printView } from './view.ts';
import { printProvider, printReaction, printWorker } from './worker.ts';

export interface PrintedSystem {
  /** The text of its file `system.ts`, which imports only `tradewind`. */
  source: string;
  /** The declarations and options that it uses. */
  used: Set<string>;
  hasMisspelt: boolean;
}

const IMPORTS =
  `aggregate answer ask CallFailure contract counter get id identify invariant on personal port post Problem Refusal RetryAfter route saga schedule
  service settings source system versions view webhook withLocalCommands worker z`.split(/\s+/);

/**
 * Prints one edition of a design as a user would declare it.
 * @param workload the file of its workload, if it has one.
 * @throws Error if a part refers to one that the design lacks
 */
export function printSystem(design: Design, settings: PrintOptions, workload?: string): PrintedSystem {
  const printer = new Printer(design, settings);
  const contracts = printContracts(printer);
  const parts = design.parts
    .filter((part) => isIn(design, settings.edition, part))
    .map((part) => ({ service: part.service, ...printPart(printer, part) }));
  const callsOut = parts.some(({ source }) => source.includes('await call('));
  const shared = { tenants: design.tenants && tenantsOf(printer), retention: design.retention && '90d' };
  const services = servicesOf(design).map((name, index) => {
    const listed = parts.filter(({ service }) => service === name).flatMap((part) => part.listed.map(code));
    if (index === 0 && design.identifies) listed.push(printIdentify(printer));
    return code(`service(${toVariable(name)}, ${toSource(listed)}, ${toSource(printer.options('service', shared))})`);
  });
  const options = printer.options('system', {
    services,
    ...shared,
    platformRole: design.tenants && 'platform',
    roles: design.parts.some((part) => 'access' in part && part.access?.who === 'staff') ? ['clerk'] : undefined,
    replicated: printer.extra('system.replicated', servicesOf(design)),
    invariants: printer.extra('system.invariants', true) && printInvariants(printer),
    workload,
  });
  const body = [
    contracts,
    callsOut ? printProvider(printer) : '',
    ...parts.map(({ source }) => source),
    `export default system('drawn', ${toSource(options)});`,
  ].join('\n\n');
  const imports = IMPORTS.filter((name) => new RegExp(`(?<![\\w']|[^.]\\.)${name}\\b(?!:)`).test(body));
  const source = `import { ${imports.join(', ')} } from 'tradewind';\n\n${body}\n`;
  return { source, used: printer.used, hasMisspelt: printer.hasMisspelt };
}

function tenantsOf(printer: Printer): Value {
  return printer.design.tenants?.hasFirst ? printer.options('tenants', { first: TENANTS[0] }) : true;
}

/** The credentials are `CUSTOMER.ROLE.TENANT`, in plain text. */
function printIdentify(printer: Printer): Code {
  const { identifies, tenants } = printer.design;
  const words = `${identifies === 'cookie' ? 'cookies.user' : `headers['x-user']`}.split('.')`;
  const given = identifies === 'cookie' ? '{ cookies }' : '{ headers }';
  const options = printer.options('identify', {
    ...(identifies === 'cookie' ? { cookies: ['user'] } : { headers: ['x-user'] }),
    uses: [],
    tenantOf: tenants && code(`(${given}) => ${words}[2]`),
    caller: code(`(${given}) => ({ customer: ${words}[0], roles: [${words}[1]] })`),
  });
  return code(`identify(${toSource(options)})`);
}

function printPart(printer: Printer, part: Part): Printed {
  switch (part.kind) {
    case 'aggregate':
      return printAggregate(printer, part);
    case 'webhook':
    case 'source':
      return printInlet(printer, part);
    case 'worker':
      return printWorker(printer, part);
    case 'saga':
      return printSaga(printer, part);
    case 'reaction':
      return printReaction(printer, part);
    case 'schedule':
      return printSchedule(printer, part);
    case 'view':
      return printView(printer, part);
  }
}

/** Prints an invariant that holds, so that the ledger has keys to judge: each decision of an aggregate has seen those before it. */
function printInvariants(printer: Printer): Code[] {
  return partsOf(printer.design, 'aggregate')
    .slice(0, 1)
    .map(({ name, id, service, closed }) => {
      const count = code(
        '({ count, isWhole }, { seen }) => ({ count: count + 1, isWhole: isWhole && seen === count })',
      );
      const options = printer.options('invariant', {
        from: [code(printer.contractOf(name))],
        key: id,
        initial: { count: 0, isWhole: true },
        on: { [printer.nameOf('Did', name)]: count, [printer.nameOf('Undid', name)]: count },
        holds: code('({ isWhole }) => isWhole'),
        ...(printer.design.personal ? { settled: code('({ count }) => count > 0') } : { always: true }),
        name: 'decisions-see-the-past',
        of: 'streams',
        expiresWith: printer.design.retention && (closed ? `${service}.${name}` : 'never'),
      });
      return code(`invariant('each decision has seen those before it', ${toSource(options)})`);
    });
}
