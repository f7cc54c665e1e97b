import { configErrors } from '@tradewind/chassis/config.ts';
import type { Port } from '@tradewind/core/parts/part.ts';
import type { System } from '@tradewind/core/systems/system.ts';

/**
 * Finds the declared port of each adapter that the application brings. A bundler may give the application its own copy of a
 * port, which then counts by its name.
 * @throws CodedError `config-invalid`
 */
export function toAdapters({ name, services }: System, given: unknown = []): Map<Port, unknown> {
  const declared = [...new Set(services.flatMap(({ ports }) => ports))];
  const pairs = Array.isArray(given) ? (given as unknown[]) : [given];
  return new Map(
    pairs.map((pair) => {
      const [port, adapter] = Array.isArray(pair) ? (pair as [Port | undefined, unknown]) : [];
      if (port?.kind !== 'port') return refuse('ports is a list of pairs, such as [[bank, myBank]]');
      if (adapter === undefined || adapter === null)
        return refuse(`the adapter for the port ${port.name} is ${adapter}`);
      const [found, other] = declared.includes(port) ? [port] : declared.filter((each) => each.name === port.name);
      if (!found) return refuse(`no service of ${name} uses the port ${port.name}`);
      return other ? refuse(`${name} has two ports that are called ${port.name}`) : [found, adapter];
    }),
  );
}

function refuse(fault: string): never {
  throw configErrors.error('config-invalid', fault);
}
