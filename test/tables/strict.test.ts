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

test('the defaults 0.8 ask for strict tables, unless the system says otherwise', () => {
  const services = [service(contract('desk'), [tables({ migrations: {} })])];
  const assemble = (options: object) => () =>
    assembleSystem(system('office', { services, defaults: '0.8', ...options }), services);
  expect(assemble({})).toThrow('has the defaults 0.8, which ask for strict tables');
  expect(assemble({ strictTables: false })).not.toThrow();
});
