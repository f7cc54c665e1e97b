import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { Port, PortDefinition } from './part.ts';
import { toStoredName } from './stored-names.ts';

const OPTIONS: KnownOptions<PortDefinition<unknown>> = {
  uses: 'plain',
  database: 'plain',
  people: 'plain',
  migrate: 'plain',
  open: 'plain',
  simulate: 'plain',
  errors: 'plain',
  formerly: 'plain',
};

/**
 * Declares a port to an external system, such as a payment provider or tables of your own. `context.use(it)` gives its
 * adapter.
 */
export function port<Adapter>(name: string, definition: PortDefinition<Adapter>): Port<Adapter> {
  checkName('a port', name);
  if (typeof definition.open !== 'function' || typeof definition.simulate !== 'function')
    refuseDeclaration(`the port ${name} needs both adapters, open and simulate`);
  checkPeople(name, definition.people);
  const doubts = reviewOptions(`the port ${name}`, definition, OPTIONS);
  const noGateway = (): never => {
    throw new Error(`the port ${name} can deliver a webhook only in a simulation`);
  };
  return {
    ...definition,
    kind: 'port',
    name,
    storedAs: toStoredName('port', name, definition),
    simulate: (context) => definition.simulate({ ...context, deliver: context?.deliver ?? noGateway }),
    warnings: () => doubts,
  };
}

function checkPeople(name: string, people: Port['people'] = 'none'): void {
  if (people !== 'none' && (typeof people?.export !== 'function' || typeof people.erase !== 'function'))
    refuseDeclaration(`the option people of the port ${name} needs both export and erase, or must be 'none'`);
}

export function isPort(part: { kind: string }): part is Port {
  return part.kind === 'port';
}
