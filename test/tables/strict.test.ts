import { expect, test } from '@jest/globals';
import { assembleSystem } from '@tradewind/declaration/system.ts';
import { contract, service, system, tables } from 'tradewind';

test('a system with strictTables takes only strict tables', () => {
  const assemble = (options: object) => () => {
    const services = [service(contract('desk'), [tables({ migrations: {}, ...options })])];
    assembleSystem(system('office', { services, strictTables: true }), services);
  };
  expect(assemble({ strict: true })).not.toThrow();
  expect(assemble({})).toThrow('give tables(…) of desk the option strict: true');
  expect(assemble({ stict: true })).toThrow('did you mean strict?');
});
